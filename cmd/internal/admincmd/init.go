package admincmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/contexts"
)

const initLong = `Create the certificates and keys for a new hub.

The command writes these files into DIRECTORY, and creates the hub's namespace and Secrets in kubectl's current cluster:

  keys                    encrypts the store and its backups
  ca.crt, .key            the CA of the server's and the users' certificates
  members-ca.crt, .key    the CA of the certificate that the nodes use with each other
  server, members, admin  the certificates and their keys, which are valid for a year
  values.yaml             the values for the hub's Helm chart, whose release must be named meshwright

It also adds a context for the user admin, so that your next commands call the new hub.

Keep the directory secret, and keep a copy. You need it to restore a backup, and to renew the certificates.

The command never replaces a key. With an existing directory, it creates only the Secrets that are missing, for example
in a new cluster. It fails if the cluster has the Secrets of another directory.`

// chartValues takes the address and the port at which agents reach the hub.
const chartValues = `# Written by meshwright admin init. Add your own values here.
tls: { certManager: false, members: members, server: server, clients: clients }
encryptionKeys: keys
settings: { admin: admin, xds-advertise-addr: %q }
rest: { service: { type: LoadBalancer } }
xds: { service: { type: LoadBalancer }, port: %s }
`

// initializer holds the flags of the command init.
type initializer struct {
	conn *cli.Connection
	hubLocation
	hosts     []string
	agentAddr string
}

func newInit(conn *cli.Connection) *cobra.Command {
	i := &initializer{conn: conn}
	cmd := &cobra.Command{
		Use:   "init DIRECTORY --host NAME",
		Short: "Create the certificates and keys for a new hub",
		Long:  initLong,
		Example: "  meshwright admin init hub --host meshwright.example\n" +
			"  meshwright admin init hub --host 203.0.113.1 --agent-addr 203.0.113.2:443\n" +
			"  meshwright admin init hub --files-only --host node-1.example,node-2.example,node-3.example",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return i.run(cmd, args[0]) },
	}
	cmd.Flags().StringSliceVar(&i.hosts, "host", nil, "The host `names` or addresses at which users reach the hub.")
	cmd.Flags().StringVar(&i.agentAddr, "agent-addr", "", "The `HOST:PORT` at which agents reach the hub. Defaults to xds.NAME:15012, with the first name in --host.")
	i.addTo(cmd)
	return conn.AddContextsFileTo(cmd)
}

func (i *initializer) run(cmd *cobra.Command, dir string) error {
	if len(i.hosts) == 0 {
		return cli.Usagef("--host is required: specify the DNS name or the address that the hub will have")
	}
	if fault := field.CheckDNSLabel(i.namespace); fault != "" {
		return cli.Usagef("--namespace: %s", fault)
	}
	files, isNew, err := i.readOrGenerate(dir)
	if err != nil {
		return err
	}
	secrets, err := i.readSecrets(cmd.Context())
	if err != nil {
		return err
	}
	if err := secrets.checkKeys(files); err != nil {
		return err
	}

	// The user's copy comes first, so that the cluster never has the only copy of a key.
	if !isNew {
		fmt.Fprintf(cmd.OutOrStdout(), "Kept the certificates, keys and values in %s.\n", dir)
	} else if err := files.create(dir); err != nil {
		return fmt.Errorf("create %s: %w", dir, err)
	} else {
		fmt.Fprintf(cmd.OutOrStdout(), "Created the certificates and keys in %s. Keep them secret, and keep a copy: backups can't be restored without them.\n", dir)
	}
	if secrets != nil {
		if err := secrets.createMissing(cmd.Context(), files); err != nil {
			return err
		}
		fmt.Fprintf(cmd.OutOrStdout(), "The Secrets are in %s.\n", secrets)
	}
	return i.useContext(cmd, dir)
}

// readOrGenerate returns the files in dir, or new files if dir is empty or absent.
func (i *initializer) readOrGenerate(dir string) (_ keyDir, isNew bool, _ error) {
	if err := checkHosts(i.hosts); err != nil {
		return nil, false, err
	}
	if entries, err := os.ReadDir(dir); len(entries) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist)) {
		files, err := i.generate()
		return files, true, err
	}

	files, err := readKeyDir(dir)
	if err != nil {
		return nil, false, err
	}
	server, err := files.pair("server")
	if err != nil {
		return nil, false, err
	}
	if !i.isFilesOnly && server.Leaf.VerifyHostname(i.serviceHost("")) != nil {
		return nil, false, cli.Usagef("the certificates in %s are not for the namespace %s: specify the original --namespace", dir, i.namespace)
	}
	for _, host := range i.hosts {
		if server.Leaf.VerifyHostname(host) != nil {
			return nil, false, cli.Usagef("the certificates in %s are not for %s: to add that name, run `meshwright admin renew %[1]s --host %[2]s`", dir, host)
		}
	}
	values := filepath.Join(dir, "values.yaml")
	if text, _ := os.ReadFile(values); !strings.Contains(string(text), i.agentAddr) {
		return nil, false, cli.Usagef("%s has another address for agents: edit that file, and add a new host name with `meshwright admin renew %s --host NAME`", values, dir)
	}
	return files, false, nil
}

func (i *initializer) generate() (keyDir, error) {
	defaultHost := "xds." + i.hosts[0]
	if net.ParseIP(i.hosts[0]) != nil {
		if defaultHost = i.hosts[0]; i.agentAddr == "" && !i.isFilesOnly {
			return nil, cli.Usagef("--agent-addr is required if --host is an address, because agents reach the hub through a load balancer of their own")
		}
	}
	agentAddr := cmp.Or(i.agentAddr, net.JoinHostPort(defaultHost, "15012"))
	agentHost, port, _ := net.SplitHostPort(agentAddr)
	if number, _ := strconv.Atoi(port); field.CheckHostOrIP(agentHost) != "" || field.CheckPort(number) != "" {
		return nil, cli.Usagef("--agent-addr: %q is not HOST:PORT, such as xds.meshwright.example:443", agentAddr)
	}

	files, err := newKeyDir(map[string][]string{
		"server":  slices.Concat(i.hosts, []string{agentHost, i.serviceHost(""), i.serviceHost("-xds"), "localhost"}), // localhost is for port-forward
		"members": slices.Concat(i.hosts, []string{"*." + i.serviceHost("-members")}),
	}, time.Now())
	if err != nil {
		return nil, err
	}
	files["values.yaml"] = fmt.Appendf(nil, chartValues, agentAddr, port)
	return files, nil
}

// serviceHost returns the host name of one of the chart's Services.
func (i *initializer) serviceHost(suffix string) string {
	return "meshwright" + suffix + "." + i.namespace + ".svc"
}

func checkHosts(hosts []string) error {
	for _, host := range hosts {
		if fault := field.CheckHostOrIP(host); fault != "" {
			return cli.Usagef("--host: %s", fault)
		}
	}
	return nil
}

// useContext stores a context for the admin, and makes it the current context.
func (i *initializer) useContext(cmd *cobra.Command, dir string) error {
	file, err := i.conn.ContextsFile()
	if err != nil || file == "" {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	name, admin := "admin."+i.hosts[0], contexts.Context{
		Server: "https://" + net.JoinHostPort(i.hosts[0], "9018"),
		CAFile: filepath.Join(dir, "ca.crt"), CertFile: filepath.Join(dir, "admin.crt"), KeyFile: filepath.Join(dir, "admin.key"),
	}
	err = file.Update(cmd.Context(), func(set *contexts.Set) error {
		set.Current, set.Contexts[name] = name, admin
		return nil
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "Switched to context %s (%s)\n", name, admin.Server)
	cli.Warn(cmd.ErrOrStderr(), cli.FindOverrides(i.conn, name, admin)...)
	return nil
}
