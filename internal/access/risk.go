package access

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
)

// Risk is an unsafe configuration that a program rejects unless it is named in --insecure.
type Risk struct {
	Name   string
	Effect string // a sentence about the possible harm, without a period
}

// Acceptance returns the last part of an error message, which explains how to accept the risk.
func (r Risk) Acceptance() string { return "accept the risk with --insecure " + r.Name }

// Risks are all risks of one program.
type Risks []Risk

// Check returns an error if any of names is not a known risk.
func (rs Risks) Check(names []string) error {
	var known []string
	for _, r := range rs {
		known = append(known, r.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("unknown risk %q: specify one or more of %s", name, strings.Join(known, ", "))
		}
	}
	return nil
}

// Usage returns the help text for --insecure.
func (rs Risks) Usage() string {
	usage := "The `risks` to accept, separated by commas."
	for _, r := range rs {
		usage += " With " + r.Name + ", " + r.Effect + "."
	}
	return usage
}

// LogAccepted logs a warning for each risk in names.
func (rs Risks) LogAccepted(log *slog.Logger, names []string) {
	for _, r := range rs {
		if slices.Contains(names, r.Name) {
			log.Warn("risk accepted with --insecure", "risk", r.Name, "effect", r.Effect)
		}
	}
}
