package admincmd

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/atomicfile"
)

const renewLong = `Renew the certificates that ` + "`meshwright admin init`" + ` has created, for another year.

The command replaces server.crt, members.crt and admin.crt in DIRECTORY, and updates the hub's Secrets in kubectl's
current cluster. The nodes load the new certificates without a restart. No key and no CA changes.

The command does not call the hub, so it also works after the certificates have expired.`

func newRenew() *cobra.Command {
	var location hubLocation
	cmd := &cobra.Command{
		Use:     "renew DIRECTORY",
		Short:   "Renew the certificates of the hub and its admin",
		Long:    renewLong,
		Example: "  meshwright admin renew hub --kube-context center",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return renew(cmd, args[0], &location, nil) },
	}
	location.addTo(cmd)
	return cmd
}

// renew replaces the leaves in dir and in the Secrets. hosts has additional names for each leaf.
func renew(cmd *cobra.Command, dir string, location *hubLocation, hosts map[string][]string) error {
	files, err := readKeyDir(dir)
	if err != nil {
		return err
	}
	secrets, err := location.readSecrets(cmd.Context(), files)
	if err != nil {
		return err
	}
	if secrets != nil && len(secrets.existing) < len(hubSecrets) {
		return fmt.Errorf("the hub's Secrets are not in %s: check --kube-context and --namespace", secrets)
	}
	if secrets != nil { // another copy of the directory may have added names
		for _, name := range []string{"server", "members"} {
			files[name+".crt"] = secrets.existing[name].Data["tls.crt"]
		}
	}

	if err := files.renew(hosts, time.Now()); err != nil {
		return err
	}
	for _, leaf := range leaves {
		if err := atomicfile.Write(filepath.Join(dir, leaf.name+".crt"), files[leaf.name+".crt"]); err != nil {
			return err
		}
	}
	server, err := files.pair("server")
	if err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "The certificates in %s are valid until %s.\n", dir, cli.FormatTime(server.Leaf.NotAfter))
	if secrets == nil {
		return nil
	}

	if err := secrets.updateCertificates(cmd.Context(), files); err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "Updated the Secrets in %s.\n", secrets)
	return nil
}
