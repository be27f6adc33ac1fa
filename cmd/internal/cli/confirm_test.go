package cli

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestConfirmFlag(t *testing.T) {
	for args, want := range map[string]string{
		"":          "",
		"--confirm": "true",
		"--confirm=service/a --confirm=service/b": "service/a,service/b",
		"--confirm=service/a --confirm":           "true",
	} {
		flags, got := pflag.NewFlagSet("apply", pflag.ContinueOnError), ""
		AddConfirmFlag(flags, &got)
		if err := flags.Parse(strings.Fields(args)); err != nil || got != want {
			t.Errorf("%q: got %q and %v, want %q", args, got, err, want)
		}
	}
}
