package pods

import (
	"testing"

	"github.com/meshwright/meshwright/internal/testing/repository"
)

// scrapeTemplate turns a ServiceMonitor's endpoint into Prometheus' configuration, as the Prometheus Operator does. It
// expects the keys of each Secret in a directory with the Secret's name.
const scrapeTemplate = `{{$endpoint := index .spec.endpoints 0}}{{$tls := $endpoint.tlsConfig}}
scrape_configs:
- job_name: hub
  scrape_interval: 2s
  honor_labels: {{$endpoint.honorLabels}}
  scheme: {{$endpoint.scheme}}
  tls_config:
    server_name: {{$tls.serverName}}
    ca_file: {{$tls.ca.secret.name}}/{{$tls.ca.secret.key}}
    cert_file: {{$tls.cert.secret.name}}/{{$tls.cert.secret.key}}
    key_file: {{$tls.keySecret.name}}/{{$tls.keySecret.key}}
  file_sd_configs: [{files: [targets.yaml]}]
  relabel_configs: [{action: keep, source_labels: [port], regex: {{$endpoint.port}}}]
`

// targetsTemplate lists the first address of each EndpointSlice, with each of its ports.
const targetsTemplate = `{{range .items}}{{$address := index (index .endpoints 0).addresses 0}}{{range .ports}}
- {targets: ["{{$address}}:{{.port}}"], labels: {port: {{.name}}}}{{end}}{{end}}
`

// scrape checks that a real Prometheus can read the metrics with the chart's ServiceMonitor. The Operator does not run.
func (h *hub) scrape(t *testing.T) {
	h.Run(t, "kubectl apply --server-side -f "+repository.Path(t, "bin/pods/servicemonitors.yaml")+" && kubectl wait crds --all --for=condition=Established")
	h.expectFailure(t, helmUpgrade+"--set serviceMonitor.enabled=true", "Prometheus needs a credential")
	for range 2 { // the second time is a renewal
		h.follow(t, "serviceMonitor.certificate")
	}

	h.shell.Save(t, "operator/scrape.tmpl", scrapeTemplate)
	h.shell.Save(t, "operator/targets.tmpl", targetsTemplate)
	h.Run(t, "cd "+h.shell.Dir+`/operator && mkdir prometheus
		get() { kubectl -n meshwright get "$@"; }
		for key in ca.crt tls.crt tls.key; do
			get secret prometheus -o go-template="{{index .data \"$key\" | base64decode}}" >prometheus/$key
		done
		selector=$(get servicemonitor meshwright -o go-template='{{range $k, $v := .spec.selector.matchLabels}},{{$k}}={{$v}}{{end}}')
		get endpointslices --selector "${selector#,}" -o go-template-file=targets.tmpl >targets.yaml
		get servicemonitor meshwright -o go-template-file=scrape.tmpl >config.yaml`)

	h.shell.Exec(t, "prometheus --config.file=operator/config.yaml --storage.tsdb.path=operator/data --web.listen-address=127.0.0.1:9090 2>/dev/null &")
	h.await(t, "promtool query instant http://127.0.0.1:9090 meshwright_node_ready", `^meshwright_node_ready\{.*\} => 1 .*\n$`)
	h.shell.Exec(t, "kill $!; wait")
}
