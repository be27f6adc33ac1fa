package cli

import (
	"cmp"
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
	"github.com/meshwright/meshwright/internal/access"
)

// Connection holds the flags that say how a command reaches the server.
type Connection struct {
	flags  *pflag.FlagSet
	env    Environment
	config client.Config
	stderr io.Writer

	context      string // the value of --context
	contextsFile string
	fromVariable map[string]bool // the flags that the environment has set
}

// connectionAnnotation marks these flags. Help describes them apart from a command's
// own flags.
const connectionAnnotation = "connection"

// NewConnection makes the flags. env has the variables that can set them.
func NewConnection(env Environment) *Connection {
	c := &Connection{env: env, stderr: io.Discard, fromVariable: map[string]bool{}, flags: pflag.NewFlagSet("connection", pflag.ContinueOnError)}
	c.flags.StringVar(&c.context, "context", "", "The `name` of the context that has the server and the credentials. The default is the current context.")
	c.flags.StringVar(&c.contextsFile, contextsFileFlag, "", "The `file` of the contexts. The default is meshwright/contexts.yaml in your configuration directory.")
	c.flags.StringVar(&c.config.Server, "server", "http://127.0.0.1:9018", "`URL` of the server's REST address. It overrides the context's.")
	c.flags.StringVar(&c.config.CAFile, "ca-file", "", "PEM `file` of the authorities that may have issued the server's certificate. The default is the system's authorities.")
	c.flags.StringVar(&c.config.CertFile, "cert-file", "", "PEM `file` of the client certificate, for a server that asks for one.")
	c.flags.StringVar(&c.config.KeyFile, "key-file", "", "PEM `file` of the key of --cert-file.")
	c.flags.StringVar(&c.config.Token, "token", "", "The `token` that says who you are. Other users of this machine can read command lines, so prefer the variable or --token-file.")
	c.flags.StringVar(&c.config.TokenFile, "token-file", "", "The `file` that holds the token.")
	c.flags.DurationVar(&c.config.Timeout, "timeout", 30*time.Second, "How long to wait for an answer.")
	AddVariables(c.flags)
	c.flags.VisitAll(func(f *pflag.Flag) { f.Annotations[connectionAnnotation] = nil })
	return c
}

// AddTo gives a command the connection's flags.
func (c *Connection) AddTo(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().AddFlagSet(c.flags)
	_ = cmd.RegisterFlagCompletionFunc("context", c.CompleteContext) // Commands share the flag, so only the first call succeeds.
	return cmd
}

// ReadVariables sets the flags that the command line left out from the environment.
func (c *Connection) ReadVariables(flags *pflag.FlagSet) error {
	flags.VisitAll(func(f *pflag.Flag) {
		if _, isSet := c.env[VariableName(f.Name)]; isSet && !f.Changed {
			c.fromVariable[f.Name] = true
		}
	})
	return fillFlags(flags, c.env, settingsFile{})
}

// Variable returns an environment variable, "" if it is not set.
func (c *Connection) Variable(name string) string { return c.env[name] }

// SetStderr sets the writer for the line that names the server of a write.
func (c *Connection) SetStderr(w io.Writer) { c.stderr = w }

// Config returns the client configuration from the flags, the environment and the context.
func (c *Connection) Config() (client.Config, error) {
	name, selected, err := c.Context()
	if err != nil {
		return client.Config{}, err
	}
	config := c.config
	if name != "" {
		config = c.applyContext(name, selected)
	}
	if err := c.checkCredentialVariables(config.Server); err != nil {
		return client.Config{}, err
	}
	config.OnWrite = sync.OnceFunc(func() { c.announceWrite(config.Server, name) })
	return config, nil
}

// checkCredentialVariables refuses to use a credential from the environment with any server other than
// MESHWRIGHT_SERVER, or the default server if that variable is not set. Ignoring the credential instead
// could run the command under an identity that the user did not intend.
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

// announceWrite names the server of a write, unless the user has named it and it is on this machine.
func (c *Connection) announceWrite(server, contextName string) {
	u, err := url.Parse(server)
	switch {
	case err != nil: // no client exists for such a server
	case contextName != "":
		fmt.Fprintf(c.stderr, "Writing to %s (context %s)\n", u.Redacted(), contextName)
	case !access.IsLocalHost(u.Hostname()):
		fmt.Fprintf(c.stderr, "Writing to %s\n", u.Redacted())
	}
}

// Run returns the RunE of a command that begins by opening the client.
func (c *Connection) Run(run func(*cobra.Command, *client.Client, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		opened, err := c.Open()
		if err != nil {
			return err
		}
		return run(cmd, opened, args)
	}
}

// Open makes the client that the flags and the environment describe. It sends
// nothing yet.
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
