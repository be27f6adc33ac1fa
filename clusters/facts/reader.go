// Package facts reads the facts of a cluster from its istiods and its API server. An agent reports
// them, and package doctor judges them.
package facts

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/rest"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/istiod"
)

// ReadyGrace is how long a workload may be without a ready pod before its facts say so. A pod that
// restarts is no news.
const ReadyGrace = 30 * time.Second

// Reader reads the facts of one cluster. Only one goroutine may use it.
type Reader struct {
	istiods   *istiod.Reader // nil: there is none to ask
	apiServer *apiServer     // nil: there is none to ask
	lastReady map[intent.Workload]readyWorkload
}

// readyWorkload has the facts of a workload at the last time at which it had a ready pod.
type readyWorkload struct {
	facts intent.WorkloadFacts
	at    time.Time
}

// NewReader returns a Reader. Without istiods' URLs, or with a nil Kubernetes configuration, the
// facts of that source are missing.
func NewReader(istiods istiod.Config, kubernetes *rest.Config) (r *Reader, err error) {
	r = &Reader{}
	if len(istiods.URLs) > 0 {
		if r.istiods, err = istiod.New(istiods); err != nil {
			return nil, err
		}
	}
	if kubernetes != nil {
		if r.apiServer, err = newAPIServer(kubernetes); err != nil {
			return nil, fmt.Errorf("prepare the client of the API server: %w", err)
		}
	}
	return r, nil
}

// Read returns the facts of the cluster and of some workloads. Failures are among the facts.
func (r *Reader) Read(ctx context.Context, workloads []intent.Workload, now time.Time) *intent.ClusterFacts {
	out := &intent.ClusterFacts{}
	if r.istiods == nil {
		out.Errors = append(out.Errors, "the agent has no istiod to ask: start it with --istiod")
	} else {
		configs, err := r.istiods.ReadMeshConfigs(ctx)
		for _, c := range configs {
			out.Meshes = append(out.Meshes, newMeshFacts(c))
		}
		out.Meshes = distinct(out.Meshes)
		addError(out, "the agent can't read istiod's mesh configuration", err)
	}
	if r.apiServer == nil {
		out.Errors = append(out.Errors, "the agent has no permissions in Kubernetes: set permissions in its chart, or start it with --kubeconfig")
		return out
	}
	k, err := r.apiServer.readFacts(ctx, workloads)
	if err != nil {
		addError(out, "the agent can't read from the API server", err)
		return out
	}
	if len(k.Istiods) > 0 {
		addError(out, "the agent can't read the mesh's root certificate and network", r.apiServer.readIstioNamespace(ctx, k.Istiods[0].Namespace, k))
	} else {
		out.Errors = append(out.Errors, "no pod with the label app=istiod runs in the cluster")
	}
	r.applyReadyGrace(k.Workloads, now)
	out.Kubernetes = k
	return out
}

// applyReadyGrace gives the workloads that have just lost their last ready pod their earlier facts.
func (r *Reader) applyReadyGrace(workloads []intent.WorkloadFacts, now time.Time) {
	earlier := r.lastReady
	r.lastReady = map[intent.Workload]readyWorkload{}
	for i, w := range workloads {
		if w.HasReadyPod {
			r.lastReady[w.Workload] = readyWorkload{w, now}
		} else if last, ok := earlier[w.Workload]; ok && now.Sub(last.at) < ReadyGrace {
			workloads[i], r.lastReady[w.Workload] = last.facts, last
		}
	}
}

// sourceAddress matches the local end of a connection in an error. Its port differs in each
// attempt, which would be news each time.
var sourceAddress = regexp.MustCompile(`\S+:\d+->`)

func addError(f *intent.ClusterFacts, subject string, err error) {
	if err != nil {
		f.Errors = append(f.Errors, fmt.Sprintf("%s: %.400s", subject, sourceAddress.ReplaceAllString(strings.ReplaceAll(err.Error(), "\n", "; "), "")))
	}
}

// Encode returns facts as JSON. It leaves out the last workloads if they exceed the hub's limit.
func Encode(f *intent.ClusterFacts) ([]byte, error) {
	for {
		text, err := json.Marshal(f)
		if err != nil || len(text) <= intent.MaxFactsBytes || f.Kubernetes == nil || len(f.Kubernetes.Workloads) == 0 {
			return text, err
		}
		f.Kubernetes.Workloads = f.Kubernetes.Workloads[:len(f.Kubernetes.Workloads)*9/10]
	}
}

func newMeshFacts(c istiod.MeshConfig) intent.MeshFacts {
	out := intent.MeshFacts{
		Release: c.Release, TrustDomain: c.TrustDomain, TrustDomainAliases: distinct(c.TrustDomainAliases), RootNamespace: c.RootNamespace,
		DNSCapture: isTrue(c.DefaultConfig.ProxyMetadata[dnsCaptureVariable]), DNSRefreshRate: c.DNSRefreshRate, PathNormalization: c.PathNormalization.Normalization,
		DualStack: isTrue(c.DefaultConfig.ProxyMetadata[dualStackVariable]),
	}
	for _, source := range c.ConfigSources {
		out.HasXDSSource = out.HasXDSSource || strings.HasPrefix(source.Address, "xds://")
	}
	for _, ca := range c.CACertificates {
		out.OtherTrustDomains = distinct(append(out.OtherTrustDomains, ca.TrustDomains...))
		out.OtherRoots = distinct(append(out.OtherRoots, fingerprints(ca.PEM)...))
	}
	return out
}

// fingerprints returns the SHA-256 fingerprints of the certificates in PEM text.
func fingerprints(text string) (out []string) {
	for block, tail := pem.Decode([]byte(text)); block != nil; block, tail = pem.Decode(tail) {
		sum := sha256.Sum256(block.Bytes)
		out = append(out, hex.EncodeToString(sum[:]))
	}
	return distinct(out)
}

// distinct returns values in a fixed order, without duplicates, and within the hub's limit.
func distinct[T any](values []T) (out []T) {
	byText := map[string]T{}
	for _, v := range values {
		byText[fmt.Sprintf("%+v", v)] = v
	}
	for _, text := range slices.Sorted(maps.Keys(byText))[:min(len(byText), intent.MaxFactValues)] {
		out = append(out, byText[text])
	}
	return out
}
