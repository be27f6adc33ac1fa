package calls

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// maxCallPathBytes limits the request path in a query, because the path is matched against every pattern.
const maxCallPathBytes = 2048

// getExplanation explains whether a call succeeds, and why.
func getExplanation(r *request) (*rest.Response, error) {
	q, err := r.serviceQuestion()
	if err != nil {
		return nil, err
	}
	methods := []string{r.Gin.Query("method")}
	field.UpperMethods(methods)
	q.Client = r.Gin.Query("client")
	q.Method = methods[0]
	switch path := r.Gin.Query("path"); {
	case q.Path == "":
		q.Path = path
	case path != "":
		return nil, rest.InvalidParameter("path", "must be omitted if the service is a URL with a path")
	default:
		q.Method = cmp.Or(q.Method, http.MethodGet)
	}
	switch {
	case q.Client == "":
		return nil, rest.InvalidParameter("client", "must name the calling app")
	case q.Method == "" && q.Path == "":
	case field.CheckToken(q.Method) != "" || strings.Contains(q.Method, "*") || len(q.Method) > 32:
		return nil, rest.InvalidParameter("method", "must be a single HTTP method, such as GET")
	case !isRequestPath(q.Path):
		return nil, rest.InvalidParameter("path",
			"must be a request path, such as /items/7, of at most "+strconv.Itoa(maxCallPathBytes)+" bytes")
	}

	in, examiner := r.queryContext()
	e, err := why.Explain(r.Context, in, q)
	if err != nil {
		return nil, err
	}
	e.Notes = append(e.Notes, r.pastNotes()...)
	for i, c := range e.Clusters {
		e.Clusters[i].Health = examiner.Report(intent.ParseClusterName(c.Cluster)).Condition("")
	}
	return &rest.Response{Status: http.StatusOK, Body: e}, nil
}

// getCallers lists who may call a service.
func getCallers(r *request) (*rest.Response, error) {
	q, err := r.serviceQuestion()
	if err != nil {
		return nil, err
	}
	q.Path = "" // the rows cover all requests
	in, _ := r.queryContext()
	callers, err := why.ListCallers(r.Context, in, q)
	if errors.Is(err, traffic.ErrTooLarge) {
		return nil, tooManyCallers()
	} else if err != nil {
		return nil, err
	}
	callers.Notes = append(callers.Notes, r.pastNotes()...)
	return &rest.Response{Status: http.StatusOK, Body: callers}, nil
}

func tooManyCallers() error {
	return problem.New(http.StatusUnprocessableEntity, "the service has too many callers to list; specify a client, a cluster and a port")
}

// serviceQuestion reads the service, the port and the callers' cluster from the query. If the service is a
// URL, it also reads the URL's path.
func (r *request) serviceQuestion() (q why.Question, err error) {
	service := r.Gin.Query("service")
	if namesObject(service) {
		if q.Service, err = r.ObjectParameter("service"); err != nil {
			return q, err
		}
	}
	_, kind, _ := intent.ParsePath(string(q.Service))
	isService := kind == intent.KindService || kind == intent.KindExternalService
	if !isService && (q.Service != "" || !parseAddress(service, &q)) {
		return q, rest.InvalidParameter("service",
			"must be a service such as service/catalog, an external service, a host name with an optional port such as catalog.shop:8080, or a URL")
	}
	if text, isGiven := r.Gin.GetQuery("port"); isGiven {
		if q.Port, err = strconv.Atoi(text); err != nil || field.CheckPort(q.Port) != "" {
			return q, rest.InvalidParameter("port", "must be a number from 1 to 65535")
		}
	}
	q.Cluster, err = r.ClusterParameter()
	return q, err
}

// namesObject reports whether the query parameter service names an object, and is not an address.
func namesObject(service string) bool {
	word, _, hasSlash := strings.Cut(service, "/")
	noun, _ := document.ParseNoun(field.Clip(word))
	isServiceNoun := noun.Kind == intent.KindService || noun.Kind == intent.KindExternalService
	return hasSlash && (word == "" || isServiceNoun)
}

func isRequestPath(path string) bool {
	return strings.HasPrefix(path, "/") &&
		len(path) <= maxCallPathBytes &&
		!strings.ContainsAny(path, " #") &&
		field.CheckText(path) == ""
}

// defaultPorts maps the URL schemes that name an HTTP request to their ports.
var defaultPorts = map[string]int{"http": 80, "https": 443}

// parseAddress sets q's host, port and path from a URL, whose scheme is optional. It reports whether the URL is
// valid.
func parseAddress(address string, q *why.Question) bool {
	if !strings.Contains(address, "://") {
		address = "//" + address
	}
	u, err := url.Parse(address)
	if err != nil {
		return false
	}

	q.Host, q.Port = strings.TrimSuffix(strings.ToLower(u.Hostname()), "."), defaultPorts[u.Scheme]
	isHTTP := u.Scheme == "" || q.Port != 0
	if isHTTP && (u.Path != "" || u.RawQuery != "") {
		q.Path = u.RequestURI()
	}
	if u.Port() != "" {
		if q.Port, err = strconv.Atoi(u.Port()); err != nil || field.CheckPort(q.Port) != "" {
			return false
		}
	}
	return field.CheckHost(q.Host) == ""
}

// queryContext returns the sources for explaining calls, and the examiner that applies the clusters' facts to them.
// The past has no facts, and therefore no examiner.
func (r *request) queryContext() (why.QueryContext, *health.CallExaminer) {
	if r.Present != nil {
		return r.pastQueryContext(r.State), nil
	}
	examiner := r.Delivery.NewCallExaminer(r.Context, r.State, r.CanSee)
	return why.QueryContext{
		State: r.State, Now: r.Now(), CanSee: r.CanSee,
		Examine: examiner.Examine, FactKeys: examiner.Keys, Policies: examiner.Policies,
		Confirmed: func(clusters ...intent.Path) map[intent.Path]why.Confirmation {
			return r.Delivery.Confirmations(r.Context, r.State, clusters...)
		},
		ExplainUnknown: func(cluster intent.Path, confirmed intent.Revision) string {
			return delivery.ExplainUnknownRevision(r.State, cluster, confirmed)
		},
	}, examiner
}
