package cli

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/cmd/internal/contexts"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/network"
)

// Connection holds the flags that configure a command's connection to the hub.
type Connection struct {
	expiry expiryWarner
	flags  *pflag.FlagSet
	env    Environment
	config client.Config
	stderr io.Writer

	context      string // the value of --context
	contextsFile string
	fromVariable map[string]bool // the flags that were set from environment variables
}

// connectionAnnotation marks the connection flags, which help lists separately from a command's own flags.
const connectionAnnotation = "connection"

// NewConnection creates the connection flags. env contains the environment variables that can set them.
func NewConnection(env Environment) *Connection {
	c := &Connection{
		env:          env,
		stderr:       io.Discard,
		fromVariable: map[string]bool{},
		flags:        pflag.NewFlagSet("connection", pflag.ContinueOnError),
	}
	c.flags.StringVar(&c.context, "context", "",
		"The `name` of the context that provides the hub's URL and the credentials. Defaults to the current context.")
	c.flags.StringVar(&c.contextsFile, contextsFileFlag, "",
		"The `file` that stores the contexts. Defaults to meshwright/contexts.yaml in your configuration directory.")
	c.flags.StringVar(&c.config.Server, "server", "http://127.0.0.1:9018",
		"The `URL` of the hub's REST API. Overrides the URL in the context.")
	c.flags.StringVar(&c.config.CAFile, "ca-file", "",
		"PEM `file` with the CA certificates used to verify the hub's certificate. Defaults to the system's CAs.")
	c.flags.StringVar(&c.config.CertFile, "cert-file", "", "PEM `file` with the client certificate, if the hub requires one.")
	c.flags.StringVar(&c.config.KeyFile, "key-file", "", "PEM `file` with the private key for --cert-file.")
	c.flags.StringVar(&c.config.Token, "token", "",
		"The `token` to authenticate with. Other users of this machine can read command lines, so prefer the environment variable or --token-file.")
	c.flags.StringVar(&c.config.TokenFile, "token-file", "", "The `file` that contains the token.")
	c.flags.DurationVar(&c.config.Timeout, "timeout", 30*time.Second,
		"How long to wait for a response. Unless you set it, long work such as an apply, a dry run or a graph may take 10m.")
	AddVariables(c.flags)
	c.flags.VisitAll(func(f *pflag.Flag) { f.Annotations[connectionAnnotation] = nil })
	return c
}

// AddTo adds the connection flags to cmd and returns cmd.
func (c *Connection) AddTo(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().AddFlagSet(c.flags)
	_ = cmd.RegisterFlagCompletionFunc("context", c.CompleteContext) // Commands share the flag, so only the first call succeeds.
	return cmd
}

// MomentHelp is the help paragraph that explains how to specify a point in the history.
const MomentHelp = `A MOMENT is a revision, a date such as 2026-03-01 (the start of that day), a time such as 2026-03-01T14:00:00Z, or a
duration before now such as 36h or 7d. The default time zone is UTC.`

// AddAtFlag adds the --at flag, which makes all of cmd's requests read from the history.
func (c *Connection) AddAtFlag(cmd *cobra.Command) {
	cmd.Flags().Func("at", "Answer for this earlier `moment`: a revision, a date, a time or a duration.", func(moment string) error {
		c.config.At = moment
		if moment == "" { // an unset shell variable must not silently select the present
			return errors.New("must not be empty")
		}
		return nil
	})
}

// ReadVariables sets each flag that was not specified on the command line from its environment variable.
func (c *Connection) ReadVariables(flags *pflag.FlagSet) error {
	flags.VisitAll(func(f *pflag.Flag) {
		if _, isSet := c.env[VariableName(f.Name)]; isSet && !f.Changed {
			c.fromVariable[f.Name] = true
		}
	})
	return fillFlags(flags, c.env, settingsFile{})
}

// Variable returns the value of the named environment variable, or "" if it is not set.
func (c *Connection) Variable(name string) string { return c.env[name] }

// SetStderr sets the writer for the notices about writes and long waits.
func (c *Connection) SetStderr(w io.Writer) { c.stderr = w }

// Config returns the client configuration from the flags, the environment and the context.
func (c *Connection) Config() (client.Config, error) {
	name, selected, err := c.Context()
	if err != nil {
		return client.Config{}, err
	}
	config := c.config
	if config.Timeout <= 0 {
		return client.Config{}, Usagef("--timeout must be greater than 0, got %s", config.Timeout)
	}
	if name != "" {
		config = c.applyContext(name, selected)
	}
	if err := c.checkCredentialVariables(config.Server); err != nil {
		return client.Config{}, err
	}
	config.OnWrite = sync.OnceFunc(func() { c.announceWrite(config.Server, name) })
	config.OnHandshake = func(own, hub *x509.Certificate) { c.expiry.warn(c.stderr, own, hub) }
	if !c.flags.Lookup("timeout").Changed {
		config.LongTimeout = client.DefaultLongTimeout
	}
	if IsTerminal(c.stderr) {
		config.OnWait = func() func() { return showWaiting(c.stderr) }
	}
	return config, nil
}

// checkCredentialVariables returns an error if a credential from the environment would be sent to a URL other
// than MESHWRIGHT_SERVER, or the default URL if that variable is not set. Ignoring the credential instead could
// run the command under an identity that the user did not intend.
func (c *Connection) checkCredentialVariables(server string) error {
	owner := contexts.Context{Server: cmp.Or(strings.TrimSpace(c.env[VariableName("server")]), c.flags.Lookup("server").DefValue)}
	if owner.IsFor(server) {
		return nil
	}
	for _, flag := range []string{"token", "token-file", "cert-file", "key-file"} {
		if c.fromVariable[flag] && c.flags.Lookup(flag).Value.String() != "" {
			return Usagef("%[1]s is used only with the server in %[2]s, but a context or --server selects another server: "+
				"unset %[1]s, or set %[2]s to the server that the credential belongs to", VariableName(flag), VariableName("server"))
		}
	}
	return nil
}

// announceWrite prints which hub a write is sent to. It prints nothing if no context is used and the hub is on
// this machine.
func (c *Connection) announceWrite(server, contextName string) {
	u, err := url.Parse(server)
	switch {
	case err != nil: // a client can't be created for an invalid URL
	case contextName != "":
		fmt.Fprintf(c.stderr, "Writing to %s (context %s)\n", u.Redacted(), contextName)
	case !network.IsLocalHost(u.Hostname()):
		fmt.Fprintf(c.stderr, "Writing to %s\n", u.Redacted())
	}
}

// Run returns a RunE function that opens a client and passes it to run.
func (c *Connection) Run(run func(*cobra.Command, *client.Client, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		opened, err := c.Open()
		if err != nil {
			return err
		}
		return run(cmd, opened, args)
	}
}

// Open creates a client from the flags and the environment. It does not send a request.
func (c *Connection) Open() (*client.Client, error) {
	config, err := c.Config()
	if err != nil {
		return nil, err
	}
	opened, err := client.New(config)
	if err != nil {
		return nil, Usagef("%w", err)
	}
	return opened, nil
}
