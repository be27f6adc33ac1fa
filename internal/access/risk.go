package access

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
)

// Risk is an unsafe setup that a program refuses, unless --insecure names it.
type Risk struct {
	Name   string
	Effect string // a sentence about the possible harm, without a period
}

// Acceptance returns the end of a rejection, which says how to accept the risk.
func (r Risk) Acceptance() string { return "accept the risk with --insecure " + r.Name }

// Risks are all risks of one program.
type Risks []Risk

// Check returns an error unless each name is that of a risk.
func (rs Risks) Check(names []string) error {
	var known []string
	for _, r := range rs {
		known = append(known, r.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("%q is not a risk: name one or more of %s", name, strings.Join(known, ", "))
		}
	}
	return nil
}

// Usage returns the help of --insecure.
func (rs Risks) Usage() string {
	usage := "The `risks` to accept, separated by commas."
	for _, r := range rs {
		usage += " With " + r.Name + ", " + r.Effect + "."
	}
	return usage
}

// LogAccepted logs a warning for each risk that is named.
func (rs Risks) LogAccepted(log *slog.Logger, names []string) {
	for _, r := range rs {
		if slices.Contains(names, r.Name) {
			log.Warn("--insecure accepts a risk", "risk", r.Name, "effect", r.Effect)
		}
	}
}
