package clustercmd

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/intent"
)

const statusLong = `Print how far the configuration has come: for all clusters, for one cluster, or for one intent on each cluster that it
concerns.`

func newStatus(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:   "status [PROVIDER/CLUSTER | PATH]",
		Short: "Print which clusters are connected and have their configuration",
		Long:  statusLong,
		Example: "  meshwright status               # all clusters\n" +
			"  meshwright status edge/shop-1   # one cluster\n" +
			"  meshwright status /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/catalog",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cli.CompletePath(conn),
		RunE: func(cmd *cobra.Command, args []string) error {
			path, status, err := chooseStatus(args)
			if err != nil {
				return cli.Usagef("%w", err)
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}
			body, err := c.Do(cmd.Context(), client.Request{Method: http.MethodGet, Path: path})
			if err != nil {
				return err
			}
			if err := json.Unmarshal(body, status); err != nil {
				return fmt.Errorf("read the answer to GET %s: %w", path, err)
			}
			return cli.PrintValue(cmd.OutOrStdout(), f, json.RawMessage(body), status.writeRows)
		},
	}
	cli.AddOutputFlag(cmd, &f, "How to print.")
	return conn.AddTo(cmd)
}

// statusAnswer is an answer of the server that can be printed as tables.
type statusAnswer interface{ writeRows(w io.Writer) }

// chooseStatus returns the path to ask, and the type of the answer.
func chooseStatus(args []string) (path string, status statusAnswer, err error) {
	if len(args) == 0 {
		return "/v2/status", &fleetStatus{}, nil
	}
	if cluster, err := documents.ClusterPath(args[0]); err == nil {
		return string(cluster) + "/status", &clusterStatus{}, nil
	}
	object, _, err := intent.ParsePath(documents.RESTPath(args[0]))
	if err != nil {
		return "", nil, fmt.Errorf("%q is neither PROVIDER/CLUSTER nor the path of an intent", args[0])
	}
	return string(object) + "/status", &intentStatus{}, nil
}

// lag is how far a cluster is behind.
type lag struct {
	Types          int             `json:"types"`
	OldestRevision intent.Revision `json:"oldestRevision"`
}

// fleetStatus is the status of all clusters.
type fleetStatus struct {
	Revision      intent.Revision `json:"revision"`
	BuiltRevision intent.Revision `json:"builtRevision"`
	Clusters      struct {
		Total          int `json:"total"`
		Connected      int `json:"connected"`
		Disconnected   int `json:"disconnected"`
		NeverSeen      int `json:"neverSeen"`
		Behind         int `json:"behind"`
		WithProblems   int `json:"withProblems"`
		NeedsAttention int `json:"needsAttention"`
	} `json:"clusters"`
	NeedsAttention []struct {
		Cluster string `json:"cluster"`
		State   string `json:"state"`
		Message string `json:"message"`
		Lag     lag    `json:"lag"`
	} `json:"needsAttention"`
	Orchestrators []struct {
		Name     string `json:"name"`
		Event    string `json:"event"`
		Taken    bool   `json:"taken"`
		Attempts int    `json:"attempts"`
		Error    string `json:"error"`
	} `json:"orchestrators"`
}

func (s *fleetStatus) writeRows(w io.Writer) {
	c := s.Clusters
	cli.WriteRow(w, "CLUSTERS", "CONNECTED", "DISCONNECTED", "NEVER SEEN", "BEHIND", "WITH PROBLEMS", "REVISION", "BUILT")
	cli.WriteRow(w, c.Total, c.Connected, c.Disconnected, c.NeverSeen, c.Behind, c.WithProblems, s.Revision, s.BuiltRevision)
	s.writeOrchestrators(w)
	if len(s.NeedsAttention) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "NEEDS ATTENTION", "STATE", "BEHIND SINCE REVISION", "MESSAGE")
	for _, listed := range s.NeedsAttention {
		var since any
		if listed.Lag.Types > 0 {
			since = listed.Lag.OldestRevision
		}
		cli.WriteRow(w, listed.Cluster, listed.State, since, listed.Message)
	}
	if more := c.NeedsAttention - len(s.NeedsAttention); more > 0 {
		fmt.Fprintf(w, "and %d more\n", more)
	}
}

// writeOrchestrators prints what orchestrators know of the node that answered.
func (s *fleetStatus) writeOrchestrators(w io.Writer) {
	if len(s.Orchestrators) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "ORCHESTRATOR", "EVENT", "TAKEN", "ATTEMPTS", "ERROR")
	for _, o := range s.Orchestrators {
		cli.WriteRow(w, o.Name, o.Event, o.Taken, o.Attempts, o.Error)
	}
}

// versionAt is a version of a type, and when it was sent or acknowledged.
type versionAt struct {
	Version string    `json:"version"`
	At      time.Time `json:"at"`
}

// clusterStatus is what a cluster's istiods were sent, and what they acknowledged.
type clusterStatus struct {
	Cluster      string          `json:"cluster"`
	State        string          `json:"state"`
	Message      string          `json:"message"`
	Revision     intent.Revision `json:"revision"`
	Delivery     string          `json:"delivery"`
	Connectivity string          `json:"connectivity"`
	Since        time.Time       `json:"since"`
	Connections  []struct {
		Address string    `json:"address"`
		Node    string    `json:"node"`
		Member  string    `json:"member"`
		Since   time.Time `json:"since"`
	} `json:"connections"`
	Types []struct {
		Type         string     `json:"type"`
		Wanted       string     `json:"wanted"`
		Sent         *versionAt `json:"sent"`
		Acknowledged *versionAt `json:"acknowledged"`
		Rejected     *struct {
			Message string `json:"message"`
		} `json:"rejected"`
	} `json:"types"`
	Installer *installerReport `json:"installer"`
	Relay     *relayReport     `json:"relay"`
	DNSNames  dnsNames         `json:"dnsNames"`
	Problems  problems         `json:"problems"`
	Warnings  problems         `json:"warnings"`
}

// installerReport is what a cluster's installer has applied.
type installerReport struct {
	State    string          `json:"state"`
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
	Failed   int             `json:"failed"`
	Objects  []struct {
		cli.Object
		Message string `json:"message"`
	} `json:"objects"`
}

func (r *installerReport) writeRows(w io.Writer) {
	if r == nil {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "INSTALLER", "REVISION", "REPORTED", "FAILED")
	cli.WriteRow(w, r.State, r.Revision, cli.FormatTime(r.At), r.Failed)
	if len(r.Objects) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "FAILED", "NAMESPACE", "NAME", "REASON")
	for _, o := range r.Objects {
		cli.WriteRow(w, o.Kind, o.Namespace, o.Name, o.Message)
	}
	if more := r.Failed - len(r.Objects); more > 0 {
		fmt.Fprintf(w, "and %d more\n", more)
	}
}

// relayReport is what a cluster's relay says of its istiods.
type relayReport struct {
	intent.RelayReport
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
}

func (r *relayReport) writeRows(w io.Writer) {
	if r == nil {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "RELAY", "REVISION", "REPORTED", "OBJECTS", "USED", "HELD BACK")
	if len(r.Istiods) == 0 { // nobody could say what is used
		cli.WriteRow(w, r.Version, r.Revision, cli.FormatTime(r.At), r.Objects, nil, r.HeldBack)
		return
	}
	cli.WriteRow(w, r.Version, r.Revision, cli.FormatTime(r.At), r.Objects, r.Used, r.HeldBack)
	fmt.Fprintln(w)
	cli.WriteRow(w, "ISTIOD", "RELEASE", "PROXIES", "UP TO DATE")
	for _, i := range r.Istiods {
		cli.WriteRow(w, i.Name, i.Version, i.Proxies, i.SyncedProxies)
	}
	if len(r.Unused) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "UNUSED", "KIND", "NAMESPACE", "NAME", "REASON")
	for _, o := range r.Unused {
		cli.WriteRow(w, o.State, o.Kind, o.Namespace, o.Name, o.Message)
	}
	if more := r.UnusedCount() - len(r.Unused); more > 0 {
		fmt.Fprintf(w, "and %d more\n", more)
	}
}

func (s *clusterStatus) writeRows(w io.Writer) {
	cli.WriteRow(w, "CLUSTER", "CONNECTIVITY", "SINCE", "DELIVERY", "REVISION", "STATE", "MESSAGE")
	cli.WriteRow(w, s.Cluster, s.Connectivity, cli.FormatTime(s.Since), s.Delivery, s.Revision, s.State, s.Message)
	if len(s.Connections) > 0 {
		fmt.Fprintln(w)
		cli.WriteRow(w, "CONNECTION", "ISTIOD", "MEMBER", "SINCE")
		for _, c := range s.Connections {
			cli.WriteRow(w, c.Address, c.Node, c.Member, cli.FormatTime(c.Since))
		}
	}
	if len(s.Types) > 0 {
		fmt.Fprintln(w)
		cli.WriteRow(w, "TYPE", "STATE", "SENT", "ACKNOWLEDGED")
	}
	for _, t := range s.Types {
		state := "Pending"
		switch {
		case t.Acknowledged != nil && t.Acknowledged.Version == t.Wanted:
			state = "Acknowledged"
		case t.Rejected != nil:
			state = "Rejected: " + t.Rejected.Message
		case t.Sent != nil && t.Sent.Version == t.Wanted:
			state = "Sent"
		}
		cli.WriteRow(w, t.Type, state, t.Sent.formatTime(), t.Acknowledged.formatTime())
	}
	s.Installer.writeRows(w)
	s.Relay.writeRows(w)
	s.DNSNames.writeRows(w)
	s.Problems.writeRows(w, "PROBLEM")
	s.Warnings.writeRows(w, "WARNING")
}

// intentStatus is the state of an intent on each cluster.
type intentStatus struct {
	Message  string            `json:"message"`
	Clusters []clusterDelivery `json:"clusters"`
	DNSNames dnsNames          `json:"dnsNames"`
	Warnings problems          `json:"warnings"`

	SameService []string `json:"sameService"` // paths of inbound intents
}

// clusterDelivery is the delivery of an intent to one cluster.
type clusterDelivery struct {
	Cluster  string       `json:"cluster"`
	State    string       `json:"state"`
	Message  string       `json:"message"`
	Objects  []cli.Object `json:"objects"`
	Problems problems     `json:"problems"`
}

func (s *intentStatus) writeRows(w io.Writer) {
	if s.Message != "" {
		fmt.Fprintln(w, s.Message)
	}
	for _, other := range s.SameService {
		fmt.Fprintln(w, "describes the same service as", other)
	}
	s.writeClusters(w)
	s.DNSNames.writeRows(w)
	s.Warnings.writeRows(w, "WARNING")
}

func (s *intentStatus) writeClusters(w io.Writer) {
	if len(s.Clusters) == 0 {
		return
	}
	cli.WriteRow(w, "CLUSTER", "STATE", "OBJECTS", "MESSAGE")
	var all problems
	for _, c := range s.Clusters {
		cli.WriteRow(w, c.Cluster, c.State, len(c.Objects), c.Message)
		all = append(all, c.Problems...)
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "CLUSTER", "KIND", "NAMESPACE", "NAME")
	for _, c := range s.Clusters {
		for _, o := range c.Objects {
			cli.WriteRow(w, c.Cluster, o.Kind, o.Namespace, o.Name)
		}
	}
	all.writeRows(w, "PROBLEM")
}

// dnsNames are external names that the server publishes, and their records.
type dnsNames []struct {
	Name    string `json:"name"`
	Records []struct {
		Type   string   `json:"type"`
		Values []string `json:"values"`
	} `json:"records"`
	State   string `json:"state"`
	Message string `json:"message"`
}

func (n dnsNames) writeRows(w io.Writer) {
	if len(n) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "DNS NAME", "STATE", "RECORDS", "MESSAGE")
	for _, name := range n {
		var records []string
		for _, r := range name.Records {
			records = append(records, r.Type+" "+strings.Join(r.Values, " "))
		}
		cli.WriteRow(w, name.Name, name.State, strings.Join(records, ", "), name.Message)
	}
}

// problems are reasons why something can't be generated, or warnings.
type problems []struct {
	Intent  intent.Path `json:"intent"`
	Message string      `json:"message"`
}

func (p problems) writeRows(w io.Writer, heading string) {
	if len(p) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, heading, "INTENT")
	for _, problem := range p {
		cli.WriteRow(w, problem.Message, problem.Intent)
	}
}

func (v *versionAt) formatTime() string {
	if v == nil {
		return ""
	}
	return cli.FormatTime(v.At)
}
