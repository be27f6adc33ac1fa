package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/warning"
)

// Warn prints warnings that are only text, such as a command's own warnings and the hub's Warning headers.
func Warn(stderr io.Writer, texts ...string) {
	for _, text := range texts {
		fmt.Fprintln(stderr, "warning:", text)
	}
}

// PrintWarnings prints the hub's warnings. If many differ only in their subjects, they share a line that names each
// subject.
func PrintWarnings(stderr io.Writer, warnings []warning.Warning) {
	printWarnings(stderr, warnings, FormatWide)
}

// printWarnings is like [PrintWarnings], but for FormatTable, a line names only the first few subjects.
func printWarnings(stderr io.Writer, warnings []warning.Warning, f Format) {
	counts := map[string]int{}
	for _, w := range warnings {
		counts[w.Message]++
	}
	frequentMessageOf := func(w warning.Warning) string {
		if w.Subject == "" || counts[w.Message] <= maxListed {
			return ""
		}
		return w.Message
	}

	for _, alike := range GroupBy(warnings, frequentMessageOf) {
		var subjects []string
		for _, w := range alike {
			subjects = append(subjects, w.Subject)
		}
		list := strings.Join(subjects, "; ")
		if more := len(subjects) - maxListed; f == FormatTable && more > 1 {
			list = abbrev.WithMore(strings.Join(subjects[:maxListed], "; "), more) + " (see -o wide)"
		}
		Warn(stderr, alike[0].WithSubject(list).String())
	}
}

// WarnOfSilentMembers prints a warning for each of the hub's members that did not respond.
func WarnOfSilentMembers(stderr io.Writer, members []string) {
	for _, member := range members {
		Warn(stderr, "node "+member+" is not responding, so clusters that are connected to it may appear disconnected")
	}
}
