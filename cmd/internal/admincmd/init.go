package admincmd

import (
	"cmp"
	"crypto/x509"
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
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/contexts"
	"github.com/meshwright/meshwright/internal/atomicfile"
)

const initLong = `Create the certificates and keys for a new hub.

The command writes these files into DIRECTORY, and creates the hub's namespace and Secrets in a cluster:

  keys                    encrypts the store and its backups
  ca.crt, .key            the CA of the server's and the users' certificates
  members-ca.crt, .key    the CA of the certificate that the nodes use with each other
  server, members, admin  the certificates and their keys, which are valid for a year
  values.yaml             the values for the hub's Helm chart, whose release must be named meshwright

It also adds a context for the user admin, so that your next commands call the new hub.

Keep the directory secret, and keep a copy. You need it to restore a backup, and to issue and renew certificates. Git
ignores all of its files except values.yaml.

A port from 30000 to 32767 is exposed as a node port, and any other port through a load balancer.

The command never replaces a key, and fails if the cluster has the Secrets of another directory. With an existing
directory, it creates missing Secrets only in a cluster that you name with --kube-context.`

// initializer holds the flags of the command init.
type initializer struct {
	conn *cli.Connection
	hubLocation
	hosts          []string
	agentAddr      string
	changesAddress bool
}

func newInit(conn *cli.Connection) *cobra.Command {
	i := &initializer{conn: conn}
	cmd := &cobra.Command{
		Use:   "init DIRECTORY --host HOST[:PORT]",
		Short: "Create the certificates and keys for a new hub",
		Long:  initLong,
		Example: "  meshwright admin init hub --host meshwright.example --kube-context center\n" +
			"  meshwright admin init hub --host 192.0.2.10:30018 --kube-context center\n" +
			"  meshwright admin init hub --files-only --host node-1.example,node-2.example,node-3.example",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return i.run(cmd, args[0]) },
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&i.hosts, "host", nil, "The host `names` or addresses at which users reach the hub. The port defaults to 9018.")
	flags.StringVar(&i.agentAddr, "agent-addr", "",
		"The `HOST:PORT` at which agents reach the hub. Defaults to xds.HOST:15012, or to HOST:30012 if --host has a node port.")
	flags.BoolVar(&i.changesAddress, "change-address", false,
		"Write --host and --agent-addr into the values and the certificates of an existing directory. The certificates keep their other names.")
	i.addTo(cmd)
	return conn.AddContextsFileTo(cmd)
}

func (i *initializer) run(cmd *cobra.Command, dir string) error {
	address, err := parseHubAddress(i.hosts, i.agentAddr)
	if err != nil {
		return err
	}
	if fault := field.CheckDNSLabel(i.namespace); fault != "" {
		return cli.Usagef("--namespace: %s", fault)
	}

	if isEmptyOrAbsent(dir) {
		err = i.create(cmd, dir, address)
	} else {
		err = i.reuse(cmd, dir, address)
	}
	if err != nil {
		return err
	}
	return i.useContext(cmd, dir, address)
}

func isEmptyOrAbsent(dir string) bool {
	entries, err := os.ReadDir(dir)
	return len(entries) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist))
}

// create sets up a new directory and its Secrets.
func (i *initializer) create(cmd *cobra.Command, dir string, address hubAddress) error {
	files, err := newKeyDir(address.certificateHosts(i.namespace), time.Now())
	if err != nil {
		return err
	}
	files[".gitignore"] = []byte("*\n!.gitignore\n!" + valuesFile + "\n")
	if files[valuesFile], err = i.valuesWithAddress(dir, address); err != nil {
		return err
	}
	secrets, err := i.readSecrets(cmd.Context(), files)
	if err != nil {
		return err
	}

	// The user's copy comes first, so that the cluster never has the only copy of a key.
	if err := files.create(dir); err != nil {
		return fmt.Errorf("create %s: %w", dir, err)
	}
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "Created the certificates and keys in %s. Keep them secret, and keep a copy: backups can't be restored without them.\n",
		dir)
	if secrets == nil {
		return nil
	}
	if err := secrets.createMissing(cmd.Context(), files, out); err != nil {
		return err
	}
	fmt.Fprintf(out, "Agents will reach the hub at %s.\n", address.agentAddr())
	return nil
}

// reuse completes the setup with an existing directory.
func (i *initializer) reuse(cmd *cobra.Command, dir string, address hubAddress) error {
	files, err := readKeyDir(dir)
	if err != nil {
		return err
	}
	server, err := files.pair("server")
	if err != nil {
		return err
	}
	if !i.isFilesOnly && server.Leaf.VerifyHostname(serviceHost("", i.namespace)) != nil {
		return cli.Usagef("the certificates in %s are not for the namespace %s: specify the original --namespace", dir, i.namespace)
	}
	values, err := readChartValues(dir)
	if err != nil {
		return err
	}
	if i.changesAddress {
		i.agentAddr = cmp.Or(i.agentAddr, values.customAgentAddr(server.Leaf))
		if address, err = parseHubAddress(i.hosts, i.agentAddr); err != nil {
			return err
		}
		return i.changeAddress(cmd, dir, files, address)
	}

	if err := i.checkAddress(cmd, dir, values, server.Leaf, address); err != nil {
		return err
	}
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "Kept the certificates, keys and values in %s.\n", dir)
	if stored := values.get(agentAddrKey); stored != address.agentAddr() {
		fmt.Fprintf(out, "The values tell agents to reach the hub at %s. If that is wrong, add --change-address.\n", stored)
	}
	if !i.isFilesOnly && !i.kubernetes.NamesContext() {
		fmt.Fprintln(out, "No cluster was changed. To create missing Secrets, name the hub's cluster with --kube-context.")
	}
	return i.completeSecrets(cmd, files)
}

// completeSecrets creates the missing Secrets of an existing directory. It ignores kubectl's current context, which may
// by now be a cluster that must not have the keys.
func (i *initializer) completeSecrets(cmd *cobra.Command, files keyDir) error {
	if i.isFilesOnly || !i.kubernetes.NamesContext() {
		return nil
	}
	secrets, err := i.readSecrets(cmd.Context(), files)
	if err != nil {
		return err
	}
	return secrets.createMissing(cmd.Context(), files, cmd.OutOrStdout())
}

// checkAddress returns an error unless the values in dir and the server's certificate are for address.
func (i *initializer) checkAddress(
	cmd *cobra.Command,
	dir string,
	values *chartValues,
	server *x509.Certificate,
	address hubAddress,
) error {
	unknown := slices.IndexFunc(address.hosts, func(host string) bool { return server.VerifyHostname(host) != nil })

	var difference string
	switch {
	case unknown >= 0:
		difference = fmt.Sprintf("the certificates in %s are not for %s", dir, address.hosts[unknown])
	case values.restPort() != strconv.Itoa(address.port):
		difference = fmt.Sprintf("the values in %s are for port %s, and not %d", dir, values.restPort(), address.port)
	case i.agentAddr != "" && values.get(agentAddrKey) != address.agentAddr():
		difference = fmt.Sprintf("the values in %s have another address for agents", dir)
	default:
		return nil
	}
	return cli.Usagef("nothing was changed, because %s. To give the hub the new address, run:\n  %s --change-address",
		difference, formatCommandLine(cmd))
}

// formatCommandLine returns the running command with its arguments and flags, for a POSIX shell.
func formatCommandLine(cmd *cobra.Command) string {
	words := slices.Clone(cmd.Flags().Args())
	cmd.Flags().Visit(func(f *pflag.Flag) {
		value := f.Value.String()
		if list, isList := f.Value.(pflag.SliceValue); isList {
			value = strings.Join(list.GetSlice(), ",")
		}
		words = append(words, "--"+f.Name+"="+value)
	})
	return cmd.CommandPath() + " " + cli.JoinShellWords(words)
}

// changeAddress adds address to the certificates, and replaces the address in the values.
func (i *initializer) changeAddress(cmd *cobra.Command, dir string, files keyDir, address hubAddress) error {
	values, err := i.valuesWithAddress(dir, address)
	if err != nil {
		return err
	}
	if err := i.completeSecrets(cmd, files); err != nil {
		return err
	}
	if err := renew(cmd, dir, &i.hubLocation, address.certificateHosts(i.namespace)); err != nil {
		return err
	}

	file := filepath.Join(dir, valuesFile)
	if err := atomicfile.Write(file, values); err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "Updated %s. If the hub is already installed, run `helm upgrade` with this file.\n"+
		"New agents will reach the hub at %s. Installed agents still dial the old address, so keep it reachable.\n", file,
		address.agentAddr())
	return nil
}

// valuesWithAddress returns the content that the values in dir need for address.
func (i *initializer) valuesWithAddress(dir string, address hubAddress) ([]byte, error) {
	isLoadBalancerIP := net.ParseIP(address.hosts[0]) != nil && !v1.IsNodePort(address.port)
	if isLoadBalancerIP && i.agentAddr == "" && !i.isFilesOnly {
		return nil, cli.Usagef("--host: if this is the address of a Kubernetes node, add a node port, as in %s; if it belongs to a load balancer, specify the agents' load balancer in --agent-addr",
			net.JoinHostPort(address.hosts[0], "30018"))
	}
	values, err := readChartValues(dir)
	if err != nil {
		return nil, err
	}
	values.setAddress(address)
	return values.encode()
}

// useContext stores a context for the admin, and makes it the current context.
func (i *initializer) useContext(cmd *cobra.Command, dir string, address hubAddress) error {
	file, err := i.conn.ContextsFile()
	if err != nil || file == "" {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	name := "admin." + address.hosts[0]
	admin := contexts.Context{
		Server: address.url(),
		CAFile: filepath.Join(dir, "ca.crt"), CertFile: filepath.Join(dir, "admin.crt"), KeyFile: filepath.Join(dir, "admin.key"),
	}
	err = file.Update(cmd.Context(), func(set *contexts.Set) error {
		set.Current = name
		set.Contexts[name] = admin
		return nil
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "Switched to context %s (%s)\n", name, admin.Server)
	cli.Warn(cmd.ErrOrStderr(), cli.FindOverrides(i.conn, name, admin)...)
	return nil
}
