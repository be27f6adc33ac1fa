package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"
)

// AddConfirmFlag gives a command that writes the flag --confirm.
func AddConfirmFlag(flags *pflag.FlagSet, confirm *string) {
	flags.Var((*consentValue)(confirm), "confirm", "Write even if that takes protection or routes from a cluster. --confirm=KIND/NAME,... accepts this only for the named objects.")
	flags.Lookup("confirm").NoOptDefVal = "true"
}

// consentValue joins the names of repeated --confirm flags. A boolean replaces the earlier flags.
type consentValue string

func (v *consentValue) String() string { return string(*v) }
func (v *consentValue) Type() string   { return "string" }

func (v *consentValue) Set(value string) error {
	if strings.Contains(v.String(), "/") && strings.Contains(value, "/") {
		value = v.String() + "," + value
	}
	*v = consentValue(value)
	return nil
}

// PrintLosses prints the effects for which a write needs --confirm, if it has any.
func PrintLosses(w io.Writer, losses []string) {
	if len(losses) > 0 {
		fmt.Fprintln(w, "needs --confirm")
	}
	for _, loss := range losses {
		fmt.Fprintf(w, "  ! %s\n", loss)
	}
}
