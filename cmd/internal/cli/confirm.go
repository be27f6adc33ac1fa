package cli

import (
	"fmt"
	"io"

	"github.com/spf13/pflag"
)

// AddConfirmFlag gives a command that writes the flag --confirm.
func AddConfirmFlag(flags *pflag.FlagSet, confirm *string) {
	flags.StringVar(confirm, "confirm", "", "Write even if that takes protection or routes from a cluster. --confirm=KIND/NAME,... accepts this only for the named objects.")
	flags.Lookup("confirm").NoOptDefVal = "true"
}

// PrintLosses prints the effects for which a write needs --confirm, if it has any.
func PrintLosses(w io.Writer, losses []string) {
	if len(losses) > 0 {
		fmt.Fprintln(w, "needs --confirm")
	}
	for _, loss := range losses {
		fmt.Fprintf(WithNames(w), "  ! %s\n", loss)
	}
}
