package contextupdate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/credential"
	"github.com/meshwright/meshwright/internal/lifecycle"
)

// Etcd configures the connection to the etcd in which the orchestrator stores its app contexts. The user needs
// only read access to the keys under /context/.
type Etcd struct {
	URLs               []string
	User, PasswordFile string // empty if etcd requires no authentication
	Credentials        lifecycle.Credentials
}

// appContext holds what an app context says about its deployment intent group.
type appContext struct {
	id         string
	group      intent.Path
	namespace  string
	placements []intent.Placement // in the order of the apps' names
}

// errNoAppContext indicates that etcd has no app context with the requested ID.
var errNoAppContext = errors.New("app context not found in the orchestrator's etcd")

var contextID = regexp.MustCompile(`^[0-9]{1,20}$`)

// maxKeys is the number of keys that are read per request. An app context has several keys for each object of
// each app on each cluster.
const maxKeys = 10_000

// etcdTimeout limits the time to read an app context. It is shorter than EMCO's timeout of 10 s, so that the
// orchestrator receives the error.
const etcdTimeout = 5 * time.Second

// readAppContext reads an app context. Calls are rare, so each call creates its own client, which rereads the
// credentials and leaves no connection open.
func (e *Etcd) readAppContext(ctx context.Context, id string) (*appContext, error) {
	ctx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	client, err := e.connect(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to the orchestrator's etcd: %w", err)
	}
	defer client.Close()
	return readAppContext(ctx, client, id)
}

func readAppContext(ctx context.Context, client clientv3.KV, id string) (*appContext, error) {
	if !contextID.MatchString(id) {
		return nil, fmt.Errorf("invalid app context ID %.30q", id)
	}
	root := "/context/" + id + "/"
	meta, err := client.Get(ctx, root+"meta/")
	if err != nil {
		return nil, fmt.Errorf("read app context %s from the orchestrator's etcd: %w", id, err)
	}
	if len(meta.Kvs) == 0 {
		return nil, fmt.Errorf("app context %s: %w", id, errNoAppContext)
	}
	var group struct{ Project, CompositeApp, Version, DeploymentIntentGroup, Namespace string }
	if err := json.Unmarshal(meta.Kvs[0].Value, &group); err != nil {
		return nil, fmt.Errorf("app context %s in the orchestrator's etcd: %w", id, err)
	}
	for _, name := range []string{group.Project, group.CompositeApp, group.Version, group.DeploymentIntentGroup} {
		if fault := field.CheckName(name); fault != "" {
			return nil, fmt.Errorf("app context %s does not name a valid deployment intent group: %w",
				id, intent.Errorf(intent.Malformed, "a name %s", fault))
		}
	}
	out := &appContext{
		id:        id,
		group:     emco.GroupPath(group.Project, group.CompositeApp, group.Version, group.DeploymentIntentGroup),
		namespace: group.Namespace,
	}
	apps := root + "app/"
	for from, more := apps, true; more; {
		page, err := client.Get(ctx, from, clientv3.WithRange(clientv3.GetPrefixRangeEnd(apps)), clientv3.WithKeysOnly(),
			clientv3.WithLimit(maxKeys), clientv3.WithRev(meta.Header.Revision))
		if err != nil {
			return nil, fmt.Errorf("read the clusters of app context %s from the orchestrator's etcd: %w", id, err)
		}
		for _, kv := range page.Kvs {
			out.addKey(strings.TrimPrefix(string(kv.Key), apps))
			from = string(kv.Key) + "\x00"
		}
		more = page.More
	}
	return out, nil
}

// addKey records the placement that a key below app/ implies. Only
// APP/cluster/PROVIDER+CLUSTER/resource/instruction/order/ means that the app runs on the cluster. Other keys
// are ignored, because rsync also stores the status of later app contexts in the first app context.
func (a *appContext) addKey(key string) {
	parts := strings.SplitN(key, "/", 4)
	if len(parts) != 4 || parts[1] != "cluster" || parts[3] != "resource/instruction/order/" {
		return
	}
	provider, cluster, ok := strings.Cut(parts[2], "+")
	if !ok {
		return
	}
	i := slices.IndexFunc(a.placements, func(p intent.Placement) bool { return p.App == parts[0] })
	if i < 0 {
		i = len(a.placements)
		a.placements = append(a.placements, intent.Placement{App: parts[0]})
	}
	a.placements[i].Clusters = append(a.placements[i].Clusters, intent.ClusterRef{ClusterProvider: provider, Cluster: cluster})
}

// An rsyncEvent is a task for rsync, the EMCO service that installs and uninstalls apps.
type rsyncEvent struct {
	Event  string // Instantiate, Update, UpdateDelete or Terminate
	Status string // Pending, Done, Error or Skip
	UCID   string // for UpdateDelete, the app context that replaces this one
}

// is reports whether e, which may be nil, is an event with the given name.
func (e *rsyncEvent) is(name string) bool { return e != nil && e.Event == name }

// isDone reports whether e is an event with the given name that rsync has completed on all clusters.
func (e *rsyncEvent) isDone(name string) bool { return e.is(name) && e.Status == "Done" }

// readLastEvent returns the last event in an app context's rsync queue that was not skipped. It returns nil if
// there is no queue. The status/ key can't be used instead, because it is stale while an event waits in the
// queue.
func readLastEvent(ctx context.Context, client clientv3.KV, id string) (*rsyncEvent, error) {
	stored, err := client.Get(ctx, "/context/"+id+"/rsync/AppContextEventQueue/")
	if err != nil || len(stored.Kvs) == 0 {
		return nil, err
	}
	var queue struct{ AcQueue []rsyncEvent }
	if err := json.Unmarshal(stored.Kvs[0].Value, &queue); err != nil {
		return nil, fmt.Errorf("decode rsync's queue for app context %s: %w", id, err)
	}
	for _, event := range slices.Backward(queue.AcQueue) {
		if event.Status != "Skip" {
			return &event, nil
		}
	}
	return &rsyncEvent{}, nil
}

func (e *Etcd) connect(ctx context.Context) (*clientv3.Client, error) {
	config := clientv3.Config{Context: ctx, Endpoints: e.URLs, DialTimeout: 5 * time.Second, Logger: zap.NewNop()}
	if slices.ContainsFunc(e.URLs, func(s string) bool { u, err := url.Parse(s); return err == nil && u.Scheme == "https" }) {
		var err error
		if config.TLS, err = e.Credentials.TLSConfig(); err != nil {
			return nil, err
		}
	}
	if e.User != "" {
		password, err := credential.ReadSecret(e.PasswordFile)
		if err != nil {
			return nil, fmt.Errorf("read the password: %w", err)
		}
		config.Username = e.User
		config.Password = password
	}
	return clientv3.New(config)
}
