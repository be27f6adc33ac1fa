package kubernetes

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// chartCRDs are the CRDs for kinds that only our Helm charts use.
var chartCRDs = []CRDs{
	{"github.com/cert-manager/cert-manager@v1.21.3", "deploy/crds/cert-manager.io_certificates.yaml"},
	{"github.com/cert-manager/cert-manager@v1.21.3", "deploy/crds/cert-manager.io_issuers.yaml"},
	{"github.com/prometheus-operator/prometheus-operator@v0.93.0", "example/prometheus-operator-crd/*_servicemonitors.yaml"},
	{"github.com/prometheus-operator/prometheus-operator@v0.93.0", "example/prometheus-operator-crd/*_prometheusrules.yaml"},
}

// chartInstallations lists, for each chart in deploy/helm, the values to install and the objects that the chart
// must then create. The first entry is installed, and each later entry is an upgrade.
var chartInstallations = map[string][]struct{ values, want string }{
	"meshwright": {
		{
			"{ tls: { members: a, server: b, clients: c }, encryptionKeys: keys, backups: { volume: { persistentVolumeClaim: { claimName: backups } } } }",
			`ConfigMap/meshwright NetworkPolicy/meshwright PodDisruptionBudget/meshwright Service/meshwright Service/meshwright-members
			Service/meshwright-xds ServiceAccount/meshwright StatefulSet/meshwright`,
		},
		{"{ tls: { certManager: true }, encryptionKeys: keys, backups: { enabled: false } }", `Certificate/meshwright-admin Certificate/meshwright-ca Certificate/meshwright-members Certificate/meshwright-members-ca
			Certificate/meshwright-metrics Certificate/meshwright-server ConfigMap/meshwright Issuer/meshwright-ca Issuer/meshwright-members-ca
			Issuer/meshwright-selfsigned NetworkPolicy/meshwright PodDisruptionBudget/meshwright Service/meshwright Service/meshwright-members
			Service/meshwright-xds ServiceAccount/meshwright StatefulSet/meshwright`},
		{`
replicas: 5
tls: { certManager: false, members: members, server: server, clients: clients }
encryptionKeys: keys
settings: { admin: alice }
xds: { plaintext: true, service: { type: LoadBalancer, annotations: { example.com/pool: edges } } }
networkPolicy:
  rest: [{ namespaceSelector: { matchLabels: { team: mesh } } }]
  xds: [{ ipBlock: { cidr: 192.0.2.0/24 } }]
serviceMonitor: { enabled: true, labels: { release: prometheus }, certificate: prometheus, endpoint: { interval: 1m } }
prometheusRule: { enabled: true, labels: { release: prometheus } }
imagePullSecrets: [{ name: registry }]
podAnnotations: { example.com/team: mesh }
nodeSelector: { disk: fast }
tolerations: [{ key: dedicated, operator: Exists }]
affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: disk, operator: Exists }] }] } } }
priorityClassName: high
backups: { volume: { nfs: { server: nfs.example, path: /backups } } }
volumes: [{ name: scratch, emptyDir: {} }]
volumeMounts: [{ name: scratch, mountPath: /scratch }]`, `ConfigMap/meshwright NetworkPolicy/meshwright PodDisruptionBudget/meshwright PrometheusRule/meshwright
			Service/meshwright Service/meshwright-members Service/meshwright-xds ServiceAccount/meshwright ServiceMonitor/meshwright StatefulSet/meshwright`},
		{
			"{ replicas: 1, allowUnencrypted: true, backups: { enabled: false }, networkPolicy: { enabled: false }, tls: { certManager: false, members: a, server: b, clients: c }, settings: { admin: alice } }",
			"ConfigMap/meshwright Service/meshwright Service/meshwright-members Service/meshwright-xds ServiceAccount/meshwright StatefulSet/meshwright",
		},
	},
	"meshwright-agent": {
		{"{ hubs: ['hub.example:15012'], joinToken: token }", `ClusterRole/meshwright-agent-meshwright-agent ClusterRoleBinding/meshwright-agent-meshwright-agent
			Deployment/meshwright-agent NetworkPolicy/meshwright-agent PriorityClass/meshwright-meshwright-agent-meshwright-agent
			Role/meshwright-agent Role/meshwright-agent-meshwright-agent-secrets RoleBinding/meshwright-agent RoleBinding/meshwright-agent-meshwright-agent-secrets
			Service/meshwright-agent ServiceAccount/meshwright-agent`},
		{`
hubs: ["hub-1.example:15012", "hub-2.example:15012"]
certificate: agent
permissions: all
secretNamespaces: [meshwright-agent]
networkPolicy: { xds: [{ ipBlock: { cidr: 192.0.2.0/24 } }], http: [{ namespaceSelector: { matchLabels: { team: monitoring } } }] }
serviceMonitor: { enabled: true, labels: { release: prometheus } }
prometheusRule: { enabled: true, labels: { release: prometheus } }
settings: { log-level: debug }`, `ClusterRole/meshwright-agent-meshwright-agent ClusterRoleBinding/meshwright-agent-meshwright-agent
			Deployment/meshwright-agent NetworkPolicy/meshwright-agent PriorityClass/meshwright-meshwright-agent-meshwright-agent PrometheusRule/meshwright-agent
			Role/meshwright-agent Role/meshwright-agent-meshwright-agent-secrets RoleBinding/meshwright-agent RoleBinding/meshwright-agent-meshwright-agent-secrets Service/meshwright-agent
			Service/meshwright-agent-metrics ServiceAccount/meshwright-agent ServiceMonitor/meshwright-agent`},
		{"{ hubs: ['hub.example:15012'], permissions: none, istiods: { readBack: false }, networkPolicy: { enabled: false } }", "Deployment/meshwright-agent Role/meshwright-agent-meshwright-agent-secrets RoleBinding/meshwright-agent-meshwright-agent-secrets Service/meshwright-agent ServiceAccount/meshwright-agent"},
	},
	"meshwright-controller": {
		{"hub: https://hub.example", `ClusterRole/meshwright-controller-meshwright-controller ClusterRoleBinding/meshwright-controller-meshwright-controller
			CustomResourceDefinition/intentsets.meshwright.io Deployment/meshwright-controller NetworkPolicy/meshwright-controller
			Role/meshwright-controller RoleBinding/meshwright-controller ServiceAccount/meshwright-controller`},
		{`
hub: https://hub.example
hubCA: "-----BEGIN CERTIFICATE-----"
serviceAccounts: { meshwright-controller: [intents], kube-system: [] }
networkPolicy: { enabled: false }
serviceMonitor: { enabled: true, labels: { release: prometheus } }`, `ClusterRole/meshwright-controller-meshwright-controller ClusterRoleBinding/meshwright-controller-meshwright-controller
			ConfigMap/meshwright-controller CustomResourceDefinition/intentsets.meshwright.io Deployment/meshwright-controller
			Role/meshwright-controller Role/meshwright-controller-meshwright-controller-tokens
			RoleBinding/meshwright-controller RoleBinding/meshwright-controller-meshwright-controller-tokens
			Service/meshwright-controller-metrics ServiceAccount/meshwright-controller ServiceMonitor/meshwright-controller`},
	},
}

// TestCharts lints each Helm chart in deploy/helm, installs it, and upgrades it with other values. It then
// applies the Kustomize base, which contains the same objects as the hub's chart. The API server validates each
// object, but no pods run; TestPods covers running them.
func TestCharts(t *testing.T) {
	t.Parallel()
	c := Start(t)
	c.InstallCRDs(t, chartCRDs...)
	folders, err := os.ReadDir(deployFile(t, "helm"))
	if err != nil || len(folders) == 0 {
		t.Fatalf("found %d charts: %v", len(folders), err)
	}
	for _, folder := range folders {
		name := folder.Name()
		if chartInstallations[name] == nil {
			t.Errorf("chartInstallations has no values for the chart %s", name)
		}
		for i, installation := range chartInstallations[name] {
			chart, values := deployFile(t, "helm/"+name), filepath.Join(t.TempDir(), "values.yaml")
			testfile.Write(t, values, installation.values)
			if out := c.Helm(t, "lint", "--strict", chart, "--values", values); strings.Contains(out, "WARN") {
				t.Errorf("helm lint:\n%s", out)
			}
			c.Helm(t, "upgrade", "--install", name, chart, "--namespace", name, "--create-namespace", "--values", values)
			manifest := c.Helm(t, "get", "manifest", name, "--namespace", name)
			c.Kubectl(t, manifest, "apply", "--namespace", name, "--server-side", "--force-conflicts", "--dry-run=server", "--validate=strict", "-f", "-")
			got := strings.Fields(c.Kubectl(t, manifest, "get", "--namespace", name, "-f", "-",
				"-o", `go-template={{range .items}}{{.kind}}/{{.metadata.name}} {{end}}`))
			slices.Sort(got)
			if diff := cmp.Diff(strings.Fields(installation.want), got); diff != "" {
				t.Errorf("objects of the chart %s with values %d (-want +got):\n%s", name, i, diff)
			}
		}
		c.Helm(t, "uninstall", name, "--namespace", name)
	}
	base := run(t, c.Command(t, "kustomize", "build", "--enable-helm", deployFile(t, "")), "")
	got := strings.Fields(c.Kubectl(t, base, "apply", "--server-side", "-f", "-", "-o", `go-template={{range .items}}{{.kind}}/{{.metadata.name}} {{end}}`))
	slices.Sort(got)
	if diff := cmp.Diff(strings.Fields(chartInstallations["meshwright"][0].want), got); diff != "" {
		t.Errorf("objects of the Kustomize base (-want +got):\n%s", diff)
	}
}

// TestAlertOverrides checks that the values change only the alerts that they name.
func TestAlertOverrides(t *testing.T) {
	t.Parallel()
	type rule struct {
		Alert, Expr string
		Labels      map[string]string
	}
	type ruleFile struct{ Groups []struct{ Rules []rule } }
	for _, chart := range []string{"meshwright", "meshwright-agent"} {
		render := func(alerts string) ([]byte, error) {
			return exec.Command("helm", "template", deployFile(t, "helm/"+chart), "--show-only", "templates/prometheusrule.yaml",
				"--values", testfile.Temp(t, chartInstallations[chart][0].values),
				"--values", testfile.Temp(t, "prometheusRule: {enabled: true, alerts: {"+alerts+"}}")).CombinedOutput()
		}
		if out, err := render("Mistyped: {enabled: false}"); err == nil || !strings.Contains(string(out), "unknown alert Mistyped") {
			t.Errorf("%s accepts an unknown alert: %s", chart, out)
		}

		var want ruleFile
		if err := yaml.Unmarshal([]byte(testfile.Read(t, deployFile(t, "helm/"+chart+"/rules.yaml"))), &want); err != nil {
			t.Fatal(err)
		}
		rules := want.Groups[0].Rules
		out, err := render(rules[0].Alert + ": {enabled: false}, " + rules[1].Alert + ": {severity: info}")
		rules[1].Labels["severity"] = "info"
		want.Groups[0].Rules = rules[1:]
		var got struct{ Spec ruleFile }
		if err := errors.Join(err, yaml.Unmarshal(out, &got)); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if diff := cmp.Diff(want, got.Spec); diff != "" {
			t.Errorf("the rules of %s (-want +got):\n%s", chart, diff)
		}
	}
}
