package admit

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
)

// A Call is one connection to a port of the pods. If it uses HTTP, it has one request.
type Call struct {
	Caller Identity // zero without mutual TLS
	Port   int
	IsHTTP bool
	Request
}

// newCall returns the call with the attributes that a search has found.
func newCall(found Attributes) *Call {
	take := func(attribute string) string {
		defer delete(found, attribute)
		return cmp.Or(found[attribute]...)
	}
	c := &Call{Caller: identityOf(take(principalKey)), IsHTTP: take(httpKey) != ""}
	c.Port, _ = portRange(take(portKey))
	if method, path := take(methodKey), take(pathKey); c.IsHTTP {
		c.Method, c.Path = method, path
	}
	maps.DeleteFunc(found, func(attribute string, _ []string) bool { return strings.HasPrefix(attribute, assumptionPrefix) })
	c.Attributes = found
	return c
}

// Verdict returns whether pods with policies on cluster admit c. The package's documentation explains each step.
func (c *Call) Verdict(policies []Object, cluster *v1.ClusterSpec) response.Verdict {
	e := Evaluation{ID: c.Caller, Cluster: cluster, Port: c.Port, IsHTTP: c.IsHTTP}
	connection := e.Connect(policies)
	accepts := TruthOf(connection.IsAccepted)
	if len(connection.Unevaluated) > 0 {
		accepts = Maybe
	}
	passes := min(NewNetwork(policies).judge(c.Attributes, c.Port, false), accepts)

	verdict := e.Authorize(policies, c.Request, "").Verdict
	if passes == Always || verdict == response.VerdictRefused {
		return verdict
	}
	return passes.verdict()
}

// String describes c for a test's failure or a log.
func (c *Call) String() string {
	text := fmt.Sprint(c.Request, " to port ", c.Port, " from ", c.Caller.Describe())
	if c.Caller == (Identity{}) {
		text = fmt.Sprint(c.Request, " to port ", c.Port, " without mutual TLS")
	}
	for _, attribute := range sorted.Keys(c.Attributes) {
		values := c.Attributes[attribute]
		if len(values) > 0 && values[0] != cmp.Or(usualValues[attribute]...) {
			text += ", " + attribute + "=" + strings.Join(values, ",")
		}
	}
	return text
}
