package cli

import (
	"errors"
	"testing"
	"time"

	"github.com/spf13/cobra"
)

func TestTimeoutOverridesLongTimeout(t *testing.T) {
	for name, test := range map[string]struct {
		args []string
		env  Environment
		want time.Duration
	}{
		"default":  {want: 10 * time.Minute},
		"flag":     {args: []string{"--timeout=30s"}},
		"variable": {env: Environment{"MESHWRIGHT_TIMEOUT": "30s"}},
	} {
		conn := NewConnection(test.env)
		flags := conn.AddTo(&cobra.Command{}).Flags()
		if err := errors.Join(flags.Parse(test.args), conn.ReadVariables(flags)); err != nil {
			t.Fatal(err)
		}
		if config, err := conn.Config(); err != nil || config.LongTimeout != test.want {
			t.Errorf("%s: got the long timeout %s and the error %v, want %s", name, config.LongTimeout, err, test.want)
		}
	}
}
