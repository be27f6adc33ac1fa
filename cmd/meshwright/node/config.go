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

// Config says how a node runs. Each field is a flag of `meshwright server`. Lists
// are separated by commas, and certificates, keys and authorities are PEM files.
type Config struct {
	// DataDir has the replicated log and its snapshots.
	DataDir string

	// RESTAddr is the host:port of the REST API.
	RESTAddr string
	// XDSAddr has one or more host:port for istiods without TLS.
	XDSAddr string
	// XDSTLSAddr is the host:port for agents and istiods over TLS. It is open if there is an
	// XDSCert.
	XDSTLSAddr string
	// XDSAdvertiseAddr has the host:port at which agents reach XDSTLSAddr of the nodes.
	XDSAdvertiseAddr string
	// RaftAddr is the host:port for the other members of the store.
	RaftAddr string

	// AdvertiseAddr is the host:port at which the other members reach RaftAddr. The
	// default is RaftAddr itself.
	AdvertiseAddr string
	// Join has the host:port of members whose store a new node joins.
	Join string
	// BootstrapExpect is the number of nodes that bootstrap a store together, if none
	// of them has one. Join must list each of them, including this node.
	BootstrapExpect int
	// Replace makes a new node take the place of the member that has its address.
	Replace bool
	// ReadReplica makes a node that never votes or leads.
	ReadReplica bool

	// RaftCert and RaftKey identify this node to the other members, and RaftCA
	// issues the certificates of all of them.
	RaftCert, RaftKey, RaftCA string

	// EncryptionKeyFile has the keys that encrypt the data directory and backups. Without
	// it they are readable.
	EncryptionKeyFile string
	// BackupDir is where the leader makes backups. Without it there are none.
	BackupDir string
	// BackupInterval is the time between two backups.
	BackupInterval time.Duration
	// BackupKeep is the number of backups to keep.
	BackupKeep int

	// RESTCert and RESTKey make the REST API speak https.
	RESTCert, RESTKey string
	// SigningKeyFile has the Ed25519 key that signs bundles. Without it they are not
	// signed. All members of a store share it.
	SigningKeyFile string
	// RESTClientCA issues certificates to REST clients.
	RESTClientCA string
	// XDSCert and XDSKey are for XDSTLSAddr.
	XDSCert, XDSKey string
	// XDSClientCA issues certificates to clusters.
	XDSClientCA string

	// OIDCIssuer has the URLs of the issuers whose tokens are accepted.
	OIDCIssuer string
	// OIDCAudience has the audiences for which tokens must be issued.
	OIDCAudience string
	// OIDCKeys is the URL or file of the issuer's JWKS. By default the issuer says
	// where they are.
	OIDCKeys string
	// OIDCClientID is the public client with which people sign in at the first issuer.
	OIDCClientID string
	// OIDCNameClaim and OIDCGroupsClaim replace the claims sub and groups of the first issuer.
	OIDCNameClaim, OIDCGroupsClaim string
	// Admin has the names of callers that may do everything.
	Admin string
	// RateLimit is the number of REST requests that one caller may send in a second.
	// 0 sets no limit.
	RateLimit int

	// MaxStreams is the number of xDS streams that the node serves at most.
	MaxStreams int
	// A change is pushed when no other has followed for DebounceAfter, or when it has waited
	// for DebounceMax.
	DebounceAfter, DebounceMax time.Duration

	// DefaultCluster is the provider/cluster of connections whose host name belongs to
	// no cluster.
	DefaultCluster string
	// Insecure has the names of the [Risks] that the operator accepts.
	Insecure string

	// HostSuffix ends the global names of services that ask for no other name. All
	// members of a store share it, as they do the next three. By default the store keeps
	// its current values.
	HostSuffix string
	// VIPv4 and VIPv6 are the ranges of the virtual addresses of global names and outside hosts.
	VIPv4, VIPv6 string

	// OrchestratorURL has the URLs of orchestrators that are told when the node is ready
	// and when it stops.
	OrchestratorURL string
	// OrchestratorCA issues the certificates of all orchestrators, and of EMCO's etcd. By
	// default the system's authorities do.
	OrchestratorCA string
	// OrchestratorCert and OrchestratorKey identify the node to them.
	OrchestratorCert, OrchestratorKey string
	// OrchestratorTokenFile has the token that the node sends to orchestrators.
	OrchestratorTokenFile string

	// EMCOEtcd has the URLs of the etcd in which EMCO's orchestrator keeps its app
	// contexts. With it, RESTAddr also takes that orchestrator's gRPC calls.
	EMCOEtcd string
	// EMCOEtcdUser reads the etcd with the password in EMCOEtcdPasswordFile.
	EMCOEtcdUser, EMCOEtcdPasswordFile string
	// EMCOURL is the URL of EMCO's orchestrator, at which the node registers as a
	// controller.
	EMCOURL string
	// EMCOController is the name of the controller.
	EMCOController string
	// EMCOControllerAddr is the host:port at which the orchestrator reaches RESTAddr.
	EMCOControllerAddr string
	// EMCOPriority orders the controllers: the orchestrator calls a lower one first.
	EMCOPriority int

	// DNSConfigFile says which name servers get the external names of services. Without
	// it the server updates none.
	DNSConfigFile string

	// JWKSRefreshInterval is the time between two fetches of the jwksUri of an intent.
	JWKSRefreshInterval time.Duration
	// JWKSNetworks are the CIDRs, separated by commas, in which a jwksUri may be although they
	// are not public.
	JWKSNetworks string

	// PrometheusURL is where the leader evaluates the metrics of rollouts. It may have a
	// user and a password.
	PrometheusURL string

	// LogLevel is the lowest level that is logged: debug, info, warn or error.
	LogLevel string
	// OTLPEndpoint is the URL of an OTLP/gRPC collector that gets traces. Without it
	// there are none.
	OTLPEndpoint string
	// PprofAddr is the host:port of Go's profiles, on loopback. Without it there are none.
	PprofAddr string

	// LogOutput takes the log, one JSON object a line. It is no flag, and nil means
	// standard output.
	LogOutput io.Writer
	// Network opens the connections for REST, xDS and Raft. It is no flag, and nil means TCP.
	Network *network.Network
}

// DefaultConfig is the configuration of a single node that only its own machine can
// reach.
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

// requiresXDSCredentials reports whether xDS clients need a credential, unless the record of their
// cluster allows them without. They do not if each of them could write that record anyway.
func (c Config) requiresXDSCredentials() bool {
	return c.requiresRESTCredentials() || c.XDSClientCA != "" || !c.isLocal()
}

// access returns the credentials that the node accepts.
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
		if item = strings.TrimSpace(item); item != "" {
			out = append(out, item)
		}
	}
	return out
}
