package rollout

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path"
	"strings"
	"time"

	"github.com/prometheus/client_golang/api"
	promapi "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

const queryTimeout = 5 * time.Second

var errNoData = errors.New("the query has no value")

// newPrometheus returns a client of the Prometheus at a URL, or nil for "".
func newPrometheus(url string) (promapi.API, error) {
	if url == "" {
		return nil, nil
	}
	client, err := api.NewClient(api.Config{Address: url})
	if err != nil || !strings.HasPrefix(url, "http://") && !strings.HasPrefix(url, "https://") {
		return nil, errors.New("must be a URL such as http://prometheus:9090") // err has the password
	}
	return promapi.NewAPI(client), nil
}

// checkMetric returns how the metric of a rollout is out of range, or "". An error means that this
// is not known.
func checkMetric(ctx context.Context, server promapi.API, r *intent.RolloutSpec) (violation string, err error) {
	if server == nil {
		return "", errors.New("this node was started without --prometheus-url")
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	m := r.Strategy.Metric
	result, _, err := server.Query(ctx, strings.ReplaceAll(m.Query, "$clusters", clustersPattern(&r.Progress)), time.Time{})
	if rejection, ok := errors.AsType[*promapi.Error](err); ok && rejection.Type == promapi.ErrBadData {
		return "Prometheus refuses the query: " + rejection.Msg, nil
	} else if err != nil {
		return "", err
	}
	samples, _ := result.(model.Vector)
	if scalar, ok := result.(*model.Scalar); ok {
		samples = model.Vector{{Value: scalar.Value}}
	}
	err = errNoData
	for _, s := range samples {
		switch value := float64(s.Value); {
		case m.Min != nil && value < *m.Min:
			return fmt.Sprintf("the metric is %g, and must be at least %g", value, *m.Min), nil
		case m.Max != nil && value > *m.Max:
			return fmt.Sprintf("the metric is %g, and must be at most %g", value, *m.Max), nil
		case !math.IsNaN(value): // the error rate of no calls
			err = nil
		}
	}
	return "", err
}

// clustersPattern returns a regular expression of the clusters that have the change, without their
// providers, as Istio's metrics name them.
func clustersPattern(p *waves.Progress) string {
	var names []string
	for _, step := range p.Steps[:p.Reached] {
		for _, name := range step.Clusters {
			names = append(names, strings.ReplaceAll(path.Base(name), ".", "[.]")) // a backslash would depend on the quotes around it
		}
	}
	return strings.Join(names, "|")
}
