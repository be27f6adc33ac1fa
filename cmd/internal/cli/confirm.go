package cli

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"
)

// AddConfirmFlag adds the --confirm flag to a command that writes to the store.
func AddConfirmFlag(flags *pflag.FlagSet, confirm *string) {
	flags.Var((*consentValue)(confirm), "confirm",
		"Apply the change even if it removes authorization policies or routes from a cluster, or breaks declared calls. Use --confirm=KIND/NAME,... to confirm this only for the listed objects.")
	flags.Lookup("confirm").NoOptDefVal = "true"
}

// consentValue is the value of --confirm. It accumulates the object names of repeated flags. A boolean value
// replaces all earlier values.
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

// UnconfirmedError returns the error for a dry run that has found losses, or nil if there are none. The hub responds
// to such a dry run with the plan, but it would reject the write, so the command must have the write's exit code.
func UnconfirmedError(losses []string) error {
	if len(losses) == 0 {
		return nil
	}
	return errors.New("the hub would reject this change, because it needs confirmation: correct the change, or confirm it")
}

// PrintLosses prints the effects of a write that require --confirm, if there are any.
func PrintLosses(w io.Writer, losses []string) {
	if len(losses) > 0 {
		fmt.Fprintln(w, "needs --confirm")
	}
	for _, loss := range losses {
		fmt.Fprintf(w, "  ! %s\n", loss)
	}
}
