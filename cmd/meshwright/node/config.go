package node

import (
	"io"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/network"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/snapshot"
)

// Config configures a node. Each field corresponds to a flag of `meshwright server`. Lists are comma-separated.
// Certificates, keys and CAs are paths of PEM files.
type Config struct {
	// Version is the version of the program, for the metrics.
	Version string

	// DataDir is the directory that stores the Raft log and its snapshots.
	DataDir string

	// RESTAddr is the host:port of the REST API.
	RESTAddr string
	// XDSAddr lists the host:port addresses that serve istiods without TLS.
	XDSAddr string
	// XDSTLSAddr is the host:port that serves agents and istiods over TLS. istiods also need XDSCert.
	XDSTLSAddr string
	// XDSAdvertiseAddr lists the host:port addresses at which agents reach the nodes' XDSTLSAddr.
	XDSAdvertiseAddr string
	// RaftAddr is the host:port on which the node listens for the store's other members.
	RaftAddr string

	// AdvertiseAddr is the host:port at which the other members reach RaftAddr. The
	// default is RaftAddr itself.
	AdvertiseAddr string
	// Join lists the host:port addresses of members whose store a new node joins.
	Join string
	// BootstrapExpect is the number of nodes that bootstrap a new store together, if none of them has an
	// existing store. Join must list all of them, including this node.
	BootstrapExpect int
	// Replace makes a new node replace the member that has the same address.
	Replace bool
	// ReadReplica prevents the node from voting or becoming the leader.
	ReadReplica bool

	// RaftCert and RaftKey identify this node to the other members. RaftCA is the CA that issues all members'
	// certificates.
	RaftCert, RaftKey, RaftCA string

	// EncryptionKeyFile contains the keys that encrypt the data directory and backups. If it is empty, they are
	// not encrypted.
	EncryptionKeyFile string
	// BackupDir is the directory to which the leader writes scheduled backups. If it is empty, they are
	// disabled.
	BackupDir string
	// BackupInterval is the interval between backups.
	BackupInterval time.Duration
	// BackupKeep is the number of backups to keep.
	BackupKeep int

	// RESTCert and RESTKey enable HTTPS for the REST API.
	RESTCert, RESTKey string
	// SigningKeyFile contains the Ed25519 key that signs bundles. If it is empty, bundles are not signed. All
	// members must use the same key.
	SigningKeyFile string
	// RESTClientCA is the CA that issues the certificates of REST clients.
	RESTClientCA string
	// XDSCert and XDSKey are the certificate and private key for XDSTLSAddr.
	XDSCert, XDSKey string
	// XDSClientCA is the CA that issues client certificates to clusters.
	XDSClientCA string

	// OIDCIssuer lists the URLs of the issuers whose tokens are accepted.
	OIDCIssuer string
	// OIDCAudience lists the audiences that are accepted in tokens.
	OIDCAudience string
	// OIDCKeys lists the URLs or files of the issuers' JWKS. See [access.Config.KeySources].
	OIDCKeys string
	// OIDCClientID is the public client that users sign in with at the first issuer.
	OIDCClientID string
	// OIDCNameClaim and OIDCGroupsClaim override the default claims, sub and groups, for the first issuer.
	OIDCNameClaim, OIDCGroupsClaim string
	// Admin lists the names of the callers that have full access.
	Admin string
	// RateLimit is the maximum number of REST requests per second from one caller. 0 disables the limit.
	RateLimit int

	// MaxStreams is the maximum number of xDS streams that the node serves.
	MaxStreams int
	// Changes are pushed once no further change has occurred for DebounceAfter, or after DebounceMax at the
	// latest.
	DebounceAfter, DebounceMax time.Duration

	// DefaultCluster is the provider/cluster to assume for connections whose host name is not assigned to any
	// cluster.
	DefaultCluster string
	// Insecure lists the names of the [Risks] that the operator accepts.
	Insecure string

	// HostSuffix is the default DNS suffix of services' global names. Like VIPv4 and VIPv6, it is shared by all
	// members of a store. If it is empty, the store keeps its current value.
	HostSuffix string
	// VIPv4 and VIPv6 are the ranges for the virtual addresses of global names and external hosts.
	VIPv4, VIPv6 string

	// OrchestratorURL lists the URLs of the orchestrators to notify when the node becomes ready and when it
	// stops.
	OrchestratorURL string
	// OrchestratorCA is the CA used to verify orchestrators and EMCO's etcd. It defaults to the system's CAs.
	OrchestratorCA string
	// OrchestratorCert and OrchestratorKey identify the node to orchestrators and EMCO's etcd.
	OrchestratorCert, OrchestratorKey string
	// OrchestratorTokenFile contains the token that the node sends to orchestrators.
	OrchestratorTokenFile string

	// EMCOEtcd lists the URLs of the etcd in which EMCO's orchestrator stores its app contexts. If it is set,
	// RESTAddr also serves that orchestrator's gRPC calls.
	EMCOEtcd string
	// EMCOEtcdUser and EMCOEtcdPasswordFile are the credentials for reading that etcd.
	EMCOEtcdUser, EMCOEtcdPasswordFile string
	// EMCOURL is the URL of EMCO's orchestrator, with which the node registers as a controller.
	EMCOURL string
	// EMCOController is the name of the controller.
	EMCOController string
	// EMCOControllerAddr is the host:port at which the orchestrator reaches RESTAddr.
	EMCOControllerAddr string
	// EMCOPriority is the controller's priority. The orchestrator calls controllers with lower values first.
	EMCOPriority int

	// DNSConfigFile lists the DNS servers on which services' external names are published. If it is empty, no
	// names are published.
	DNSConfigFile string

	// JWKSRefreshInterval is the interval at which an intent's jwksUri is refetched.
	JWKSRefreshInterval time.Duration
	// JWKSNetworks lists the non-public CIDRs from which a jwksUri may be fetched.
	JWKSNetworks string

	// PrometheusURL is the Prometheus server on which the leader evaluates rollout metrics. It may include a
	// user name and password.
	PrometheusURL string

	// LogLevel is the lowest level that is logged: debug, info, warn or error.
	LogLevel string
	// OTLPEndpoint is the URL of an OTLP/gRPC collector to send traces to. If it is empty, no traces are sent.
	OTLPEndpoint string
	// PprofAddr is the loopback host:port that serves Go profiles. If it is empty, profiling is disabled.
	PprofAddr string

	// LogOutput receives the log, one JSON object per line. It has no flag. nil means standard output.
	LogOutput io.Writer
	// Network opens the connections for REST, xDS and Raft. It has no flag. nil means TCP.
	Network *network.Network
}

// DefaultConfig returns the configuration for a single node that listens only on loopback.
func DefaultConfig() Config {
	return Config{
		DataDir:    "./data",
		RESTAddr:   "127.0.0.1:9018",
		XDSAddr:    "127.0.0.1:15010",
		XDSTLSAddr: "127.0.0.1:15012",
		RaftAddr:   "127.0.0.1:9019",
		LogLevel:   "info",
		RateLimit:  intentapi.DefaultConfig().RateLimit,

		MaxStreams:    server.DefaultConfig().MaxStreams,
		DebounceAfter: snapshot.DefaultConfig().DebounceAfter,
		DebounceMax:   snapshot.DefaultConfig().DebounceMax,

		EMCOController: "dtc",
		EMCOPriority:   1,

		JWKSRefreshInterval: 5 * time.Minute,

		BackupInterval: 24 * time.Hour,
		BackupKeep:     14,
	}
}

// requiresRESTCredentials reports whether REST clients must have credentials.
func (c Config) requiresRESTCredentials() bool { return c.RESTClientCA != "" || c.OIDCIssuer != "" }

// requiresXDSCredentials reports whether xDS clients must authenticate, unless their cluster record allows
// unauthenticated clients. They need not if the node is local and has no authentication, because any client
// could then edit that record anyway.
func (c Config) requiresXDSCredentials() bool {
	return c.requiresRESTCredentials() || c.XDSClientCA != "" || !c.isLocal()
}

// access returns the configuration for the credentials that the node accepts.
func (c Config) access() access.Config {
	return access.Config{
		Issuers: splitList(c.OIDCIssuer), Audiences: splitList(c.OIDCAudience), JWKS: c.OIDCKeys, Admins: splitList(c.Admin),
		ClientID: c.OIDCClientID, NameClaim: c.OIDCNameClaim, GroupsClaim: c.OIDCGroupsClaim,
	}
}

func (c Config) logLevel() (slog.Level, error) {
	var level slog.Level
	err := level.UnmarshalText([]byte(c.LogLevel))
	return level, err
}

func (c Config) logOutput() io.Writer {
	if c.LogOutput != nil {
		return c.LogOutput
	}
	return os.Stdout
}

// splitList splits at commas and drops empty items.
func splitList(s string) []string {
	var out []string
	for item := range strings.SplitSeq(s, ",") {
		item = strings.TrimSpace(item)
		if item != "" {
			out = append(out, item)
		}
	}
	return out
}
