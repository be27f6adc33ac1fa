package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
)

const serverLong = `Run a node. It serves the REST API, through which intents come in, and xDS, from which each cluster's istiod gets its
configuration. The defaults suit a first look on one machine.

Each flag can also be set by the environment variable in brackets, or in the YAML file that --config names:

  data-dir: /var/lib/meshwright
  rest-addr: 127.0.0.1:9018

A flag wins over the environment, and the environment over the file. SIGINT and SIGTERM stop the node gracefully, a
second one stops it at once. Its log goes to standard output, one JSON object a line.`

func newServer(env cli.Environment) *cobra.Command {
	config := node.DefaultConfig()
	var file string
	flags, fileFlag := serverFlags(&config), cli.ConfigFlag(&file)
	cmd := &cobra.Command{
		Use:   "server",
		Short: "Run a node",
		Long:  serverLong,
		Example: "  meshwright server\n" +
			"  meshwright server --data-dir /var/lib/meshwright --log-level warn",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cli.ReadSettings(flags, fileFlag, env, &file); err != nil {
				return err
			}
			if err := config.Validate(); err != nil {
				return cli.Usagef("%w", err)
			}
			if err := config.CheckFiles(); err != nil {
				return cli.Usagef("%w", err)
			}
			config.LogOutput = cmd.OutOrStdout()
			return node.Run(cmd.Context(), config)
		},
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().AddFlagSet(fileFlag)
	cmd.Flags().AddFlagSet(flags)
	return cmd
}

// serverFlags makes a flag for each field of a node's configuration. The field's
// value is the flag's default. Help shows them in this order.
func serverFlags(c *node.Config) *pflag.FlagSet {
	flags := pflag.NewFlagSet("server", pflag.ContinueOnError)
	flags.SortFlags = false
	text := func(value *string, name, usage string) { flags.StringVar(value, name, *value, usage) }

	text(&c.DataDir, "data-dir", "The `directory` of the replicated log and its snapshots.")
	text(&c.EncryptionKeyFile, "encryption-key-file", "The `file` of keys that encrypt the data directory and backups, one a line. The first key encrypts, all of them decrypt. Make a key with: openssl rand -base64 32")
	text(&c.BackupDir, "backup-dir", "The `directory` for regular backups, which the leader makes. By default there are none.")
	flags.DurationVar(&c.BackupInterval, "backup-interval", c.BackupInterval, "The time between two backups to --backup-dir.")
	flags.IntVar(&c.BackupKeep, "backup-keep", c.BackupKeep, "The `number` of backups to keep in --backup-dir.")

	text(&c.RESTAddr, "rest-addr", "The `address` of the REST API.")
	text(&c.RESTCert, "rest-cert", "PEM `file` of the REST API's certificate. With it the API speaks https.")
	text(&c.RESTKey, "rest-key", "PEM `file` of the key of --rest-cert.")
	text(&c.RESTClientCA, "rest-client-ca", "PEM `file` of the authority that issues certificates to REST clients.")
	text(&c.SigningKeyFile, "signing-key-file", "PEM `file` of the Ed25519 key that signs bundles, the same on all members. Make one with: openssl genpkey -algorithm ed25519")
	flags.IntVar(&c.RateLimit, "rate-limit", c.RateLimit, "The `number` of REST requests that one caller, or all callers of a project together, may send in a second. 0 sets no limit.")

	text(&c.XDSAddr, "xds-addr", "The `addresses` for istiods without TLS, separated by commas.")
	text(&c.XDSTLSAddr, "xds-tls-addr", "The `address` for agents and istiods over TLS. It needs --xds-cert. Agents have a credential. An istiod has none, and needs allowUnauthenticated in its cluster's record.")
	text(&c.XDSAdvertiseAddr, "xds-advertise-addr", "The `addresses` at which agents reach --xds-tls-addr of the nodes, separated by commas. The script for a new site has them. The default is --xds-tls-addr, if that names a host.")
	text(&c.XDSCert, "xds-cert", "PEM `file` of the certificate of --xds-tls-addr. The node reads it again when it changes.")
	text(&c.XDSKey, "xds-key", "PEM `file` of the key of --xds-cert.")
	text(&c.XDSClientCA, "xds-client-ca", "PEM `file` of an authority that issues certificates to clusters. Agents get theirs from the server itself.")
	flags.IntVar(&c.MaxStreams, "max-streams", c.MaxStreams, "The `number` of xDS streams that the node serves at most. Further ones are told to try another node.")
	flags.DurationVar(&c.DebounceAfter, "debounce-after", c.DebounceAfter, "Push a change when no other has followed for this time.")
	flags.DurationVar(&c.DebounceMax, "debounce-max", c.DebounceMax, "Push a change after this time, even if others keep following.")
	text(&c.DefaultCluster, "default-cluster", "The `cluster` (PROVIDER/CLUSTER) of istiods that connect to a host name which belongs to no cluster.")

	text(&c.OIDCIssuer, "oidc-issuer", "The `URLs` of the OIDC issuers whose tokens are accepted, separated by commas.")
	text(&c.OIDCAudience, "oidc-audience", "The `audiences` for which tokens must be issued, separated by commas.")
	text(&c.OIDCKeys, "oidc-jwks", "The `URL` or file of the issuer's keys. By default the issuer says where they are.")
	text(&c.OIDCClientID, "oidc-client-id", "The `ID` of the public client with which people sign in at the first issuer, on the command line and in the console. That issuer's tokens for this client are accepted.")
	text(&c.OIDCNameClaim, "oidc-name-claim", "The `claim` with a caller's name in the first issuer's tokens. The default is sub. Choose one that users can't edit. An email counts only if email_verified is true.")
	text(&c.OIDCGroupsClaim, "oidc-groups-claim", "The `claim` with a caller's groups in the first issuer's tokens. The default is groups.")
	text(&c.Admin, "admin", "The `names` of callers that may do everything, separated by commas. They give others their roles.")
	text(&c.Insecure, "insecure", node.Risks.Usage())

	text(&c.RaftAddr, "raft-addr", "The `address` for the other members of the store.")
	text(&c.AdvertiseAddr, "advertise-addr", "The `address` at which the other members reach --raft-addr, if it is a different one.")
	text(&c.Join, "join", "The `addresses` (--raft-addr) of members, separated by commas. A new node joins their store. Without --bootstrap-expect, one DNS name may stand for all of them.")
	flags.IntVar(&c.BootstrapExpect, "bootstrap-expect", c.BootstrapExpect, "The `number` of nodes in --join, which must then list all nodes, including this one. They bootstrap a new store when all of them answer and none has one.")
	flags.BoolVar(&c.Replace, "replace", c.Replace, "Take the place of the member that has this node's address, and remove that one for good, because its disk is lost. The data directory must be empty.")
	flags.BoolVar(&c.ReadReplica, "read-replica", c.ReadReplica, "Serve requests, but never vote or lead.")
	text(&c.RaftCert, "raft-cert", "PEM `file` of the certificate that this node shows to the other members. The node reads it again when it changes.")
	text(&c.RaftKey, "raft-key", "PEM `file` of the key of --raft-cert.")
	text(&c.RaftCA, "raft-ca", "PEM `file` of the authority that issues the members' certificates.")

	text(&c.HostSuffix, "host-suffix", "The `suffix` of the global names of services that ask for no other name. A new store has mesh.internal.")
	text(&c.VIPv4, "vip-v4", "The IPv4 `range` of the virtual addresses of global names and outside hosts. It must not overlap istiod's 240.240.0.0/16. A new store has 240.241.0.0/16.")
	text(&c.VIPv6, "vip-v6", "The IPv6 `range` of the virtual addresses of global names and outside hosts. It must not overlap istiod's 2001:2::/48. A new store has fd6d:6573:6877::/64.")

	text(&c.OrchestratorURL, "orchestrator-url", "The `URLs` (http, https, grpc or grpcs) of orchestrators that are told when the node is ready and when it stops, separated by commas.")
	text(&c.OrchestratorCA, "orchestrator-ca", "PEM `file` of the authorities of the orchestrators. By default the system's authorities count.")
	text(&c.OrchestratorCert, "orchestrator-cert", "PEM `file` of the certificate that the node shows to orchestrators.")
	text(&c.OrchestratorKey, "orchestrator-key", "PEM `file` of the key of --orchestrator-cert.")
	text(&c.OrchestratorTokenFile, "orchestrator-token-file", "The `file` of the token that the node sends to orchestrators.")
	text(&c.EMCOEtcd, "emco-etcd", "The `URLs` of the etcd of EMCO's orchestrator, separated by commas. With it, --rest-addr takes that orchestrator's gRPC calls.")
	text(&c.EMCOEtcdUser, "emco-etcd-user", "The `name` of the user that reads --emco-etcd.")
	text(&c.EMCOEtcdPasswordFile, "emco-etcd-password-file", "The `file` of the password of --emco-etcd-user.")
	text(&c.EMCOURL, "emco-url", "The `URL` of EMCO's orchestrator, at which the node registers as a controller.")
	text(&c.EMCOController, "emco-controller", "The `name` of the controller at --emco-url.")
	text(&c.EMCOControllerAddr, "emco-controller-addr", "The `address` at which EMCO's orchestrator reaches --rest-addr.")
	flags.IntVar(&c.EMCOPriority, "emco-priority", c.EMCOPriority, "The `number` that orders the controllers at --emco-url. The lowest comes first.")

	text(&c.PrometheusURL, "prometheus-url", "The `URL` of the Prometheus that evaluates the metrics of rollouts. By default rollouts can have none.")
	text(&c.DNSConfigFile, "dns-config", "YAML `file` of the name servers at which the leader publishes the external names of services. By default there are none.")
	flags.DurationVar(&c.JWKSRefreshInterval, "jwks-refresh-interval", c.JWKSRefreshInterval, "The time after which the leader fetches the keys at the jwksUri of an intent again.")
	text(&c.JWKSNetworks, "jwks-networks", "The private or loopback `CIDRs` from which the leader may fetch the jwksUri of an intent, separated by commas. By default it connects only to public addresses.")

	text(&c.LogLevel, "log-level", "The lowest `level` to log: debug, info, warn or error.")
	text(&c.OTLPEndpoint, "otlp-endpoint", "The `URL` of an OTLP/gRPC collector that gets traces. By default there are none.")
	text(&c.PprofAddr, "pprof-addr", "The loopback `address` of Go's profiles, below /debug/pprof. By default there are none.")
	cli.AddVariables(flags)
	return flags
}
