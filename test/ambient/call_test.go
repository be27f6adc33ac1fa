//go:build manual

package ambient

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/why"
)

// reset is the status of a call that ztunnel refuses. A waypoint or a sidecar responds with 403.
const reset = mesh.NoAnswer

// A call is a request to a service in the test's namespace, and its expected status.
type call struct {
	from    *mesh.Pod
	request string // such as "GET web/items"
	want    int
}

func (c call) parse() why.Call {
	method, target, _ := strings.Cut(c.request, " ")
	service, path, _ := strings.Cut(target, "/")
	return why.Call{Cluster: c.from.Cluster.Name, Client: c.from.App, Service: service, Method: method, Path: "/" + path}
}

// urls returns the call's URL with the global name and with the Kubernetes name.
func (c call) urls() []string {
	parsed := c.parse()
	prefix := "http://" + parsed.Service + "." + c.from.Namespace
	return []string{prefix + ".mesh.internal" + parsed.Path, prefix + ".svc.cluster.local" + parsed.Path}
}

// expect waits until every call returns its expected status under both service names, and `meshwright why`
// agrees. Calls also get no answer before the proxies are configured, so include at least one call that
// succeeds.
func expect(t *testing.T, m *mesh.Mesh, calls ...call) {
	t.Helper()
	awaitStatus(t, calls...)
	for _, c := range calls {
		expectWhy(t, m, c)
	}
}

func awaitStatus(t *testing.T, calls ...call) {
	t.Helper()
	mesh.Await(t, "the calls to get their status", func() (err error) {
		for _, c := range calls {
			for _, url := range c.urls() {
				if got := c.from.Call(c.parse().Method, url); got.Status != c.want {
					err = errors.Join(err, fmt.Errorf("%s %s from %s: got %v, want %d", c.parse().Method, url, c.from.Name, got, c.want))
				}
			}
		}
		return err
	})
}

// expectWhy waits until the verdict of `meshwright why` matches the call's expected status. It does not accept
// "unknown", which [why.Check] would tolerate whenever another test makes the shared cluster unhealthy.
func expectWhy(t *testing.T, m *mesh.Mesh, c call) {
	t.Helper()
	wait.Every(t, time.Second, 2*time.Minute, "why to agree", func() error {
		answer, err := why.Check(projectCLI(t, m), c.parse(), c.want)
		if err == nil && answer.Verdict == response.VerdictUnknown {
			return fmt.Errorf("%v has the status %d, and why answers %+v", c.parse(), c.want, answer.Outcome)
		}
		return err
	})
}

// expectWhyOrUnknown is like expectWhy, but accepts "unknown". Use it when the test itself has made the cluster
// unhealthy or out of sync.
func expectWhyOrUnknown(t *testing.T, m *mesh.Mesh, c call) {
	t.Helper()
	wait.Every(t, time.Second, time.Minute, "why not to disagree", func() error {
		_, err := why.Check(projectCLI(t, m), c.parse(), c.want)
		return err
	})
}

// projectCLI returns a CLI that asks `meshwright why` about the test's project.
func projectCLI(t *testing.T, m *mesh.Mesh) why.CLI {
	return func(args ...string) (string, error) {
		if args[0] == "why" {
			args = append(args, "--project", mesh.Namespace(t))
		}
		return m.Hub.TryRun(t, "", args...)
	}
}
