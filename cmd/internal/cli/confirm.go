package cli

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/api/response"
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

// RejectionOf returns the error for a dry run whose write would lack an approval or a confirmation, or nil. The hub responds to such
// a dry run with its plan, so the command must have the write's exit code.
func RejectionOf(p *response.Preview) error {
	switch {
	case len(p.NeedsApproval) > 0:
		return errors.New("the hub would reject this change, because it may give access to a protected namespace: an approver must apply it")
	case len(p.NeedsConfirmation) > 0:
		return errors.New("the hub would reject this change, because it needs confirmation: correct the change, or confirm it")
	}
	return nil
}

// PrintNeeds prints why a previewed write needs an approver, and what must be confirmed.
func PrintNeeds(w io.Writer, p *response.Preview) {
	printReasons(w, "needs an approver", p.NeedsApproval)
	PrintLosses(w, p.NeedsConfirmation)
}

// PrintLosses prints the effects of a write that require --confirm, if there are any.
func PrintLosses(w io.Writer, losses []string) { printReasons(w, "needs --confirm", losses) }

func printReasons(w io.Writer, heading string, reasons []string) {
	if len(reasons) > 0 {
		fmt.Fprintln(w, heading)
	}
	for _, reason := range reasons {
		fmt.Fprintf(w, "  ! %s\n", reason)
	}
}
