package pods

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// These are the addresses of the hub's load balancers.
const (
	restAddress = "203.0.113.1"
	xdsAddress  = "203.0.113.2"
)

const helmUpgrade = "helm upgrade meshwright deploy/helm/meshwright --namespace meshwright --reset-then-reuse-values "

// A hub is an installation of the meshwright chart in a cluster. That cluster's terminal has the admin's
// credentials.
type hub struct {
	*cluster
	writer *writer
}

// growHub moves the tutorial's hub to three nodes behind DNS names.
func (f *fleet) growHub(t *testing.T) {
	h := f.hub
	h.AddVolumes(t, "nfs", "ReadWriteMany", 1)
	h.follow(t, "--change-address")
	h.assignAddresses(t)
	h.awaitMembers(t, 3)
	h.writer = newWriter(t, h.shell.Dir+"/hub")

	h.shell.Exec(t, "meshwright admin members --context admin."+nodeAddress)
	f.checkSample(t) // the agents still use the old address

	move := h.block(t, "helm upgrade agent deploy/helm/meshwright-agent --kube-context").Commands[0]
	f.shop2.shell.Run(t, move)
	f.shop1.shell.Exec(t, strings.ReplaceAll(move.Text, "shop-2", "shop-1"))
	f.shop2.shell.Retry(t, h.block(t, "grep hubAddress").Commands...)

	h.shell.Exec(t, "sed -i 's/nodePort: .*/nodePort: 0/' hub/values.yaml")
	h.shell.Run(t, h.block(t, "--change-address").Commands[1])
	// Backup and restore must work with the read-only root file system.
	h.shell.Exec(t, "meshwright admin backup --out first.backup && meshwright admin restore --dry-run first.backup")
}

func (h *hub) assignAddresses(t *testing.T) {
	h.AssignAddress(t, "meshwright", "meshwright", restAddress)
	h.AssignAddress(t, "meshwright", "meshwright-xds", xdsAddress)
}

// applyExample saves the file that the documentation shows, and applies it with the documented command.
func (h *hub) applyExample(t *testing.T, file string) {
	t.Helper()
	h.save(t, file)
	h.follow(t, "apply -f "+file)
}

// awaitMembers waits until the store has count voters and a leader, and their pods are ready. It returns the
// leader's pod.
func (h *hub) awaitMembers(t *testing.T, count int) (leader string) {
	t.Helper()
	h.await(t, "meshwright admin members", fmt.Sprintf(`^ADDRESS.*\n(\S+ +voter +(leader|ready) .*\n){%d}$`, count))
	h.await(t, "kubectl -n meshwright get pods --no-headers", fmt.Sprintf(`^(meshwright-\d +1/1 +Running .*\n){%d}$`, count))
	// During an election, all members are ready and none is the leader.
	leaderRow := regexp.MustCompile(`(?m)^(meshwright-\d)\S+ +voter +leader`)
	return leaderRow.FindStringSubmatch(h.await(t, "meshwright admin members", leaderRow.String()))[1]
}

// renewCertificates checks that each node presents the renewed certificates, while the hub serves writes.
func (h *hub) renewCertificates(t *testing.T) {
	h.writer.during(t, func() {
		h.follow(t, "admin renew")
		for address := range strings.FieldsSeq(h.Run(t, "kubectl -n meshwright get pods -o jsonpath='{..podIP}'")) {
			for port, file := range map[int]string{9018: "server", 9019: "members"} {
				h.await(t, fmt.Sprintf("(openssl s_client -connect %s:%d </dev/null 2>&1 || true) | openssl x509 | cmp - hub/%s.crt", address, port, file), "")
			}
		}
	})
}

// replacePods deletes pods of the hub, and waits until they are gone. kubectl's own wait never ends if the StatefulSet has
// already replaced a pod when kubectl starts to watch it (https://github.com/kubernetes/kubernetes/issues/135562).
func (h *hub) replacePods(t *testing.T, names string) {
	t.Helper()
	const listUIDs = "kubectl -n meshwright get pods --no-headers -o custom-columns=:metadata.uid "
	old := strings.Join(strings.Fields(h.Run(t, listUIDs+names)), "|")
	h.Run(t, "kubectl -n meshwright delete pod --wait=false "+names)
	h.Await(t, "uids=$("+listUIDs+"); ! grep -E '"+old+"' <<<$uids")
}

func (h *hub) deleteLeader(t *testing.T) {
	leader := h.awaitMembers(t, 3)
	h.writer.during(t, func() {
		h.replacePods(t, leader)
		h.awaitMembers(t, 3)
	})
}

// upgrade replaces all hub pods. The new pods reference the image by digest, and accept the cluster's service
// account tokens.
func (h *hub) upgrade(t *testing.T) {
	if out, code := h.shell.Try(t, helmUpgrade+"--set settings.rate-limt=500"); code == 0 || !strings.Contains(out, "rate-limt") {
		t.Fatalf("an upgrade with a misspelled setting ends with %d:\n%s", code, out)
	}
	digest := regexp.MustCompile(`meshwright@(\S+)`).FindStringSubmatch(h.Run(t, "ctr --namespace k8s.io images list --quiet"))[1]
	const issuer = "https://kubernetes.default.svc.cluster.local"
	h.shell.Exec(t, "kubectl get --raw /openid/v1/jwks >jwks && kubectl -n meshwright create configmap issuer --from-file=jwks")
	h.shell.Save(t, "upgrade.yaml", `
image: { tag: unknown, digest: "`+digest+`" }
settings: { oidc-issuer: "`+issuer+`", oidc-audience: meshwright, oidc-jwks: /etc/issuer/jwks }
volumes: [{ name: issuer, configMap: { name: issuer } }]
volumeMounts: [{ name: issuer, mountPath: /etc/issuer }]`)
	h.writer.during(t, func() {
		h.shell.Exec(t, helmUpgrade+"--values upgrade.yaml")
		h.follow(t, "settings.rate-limit")
		h.awaitMembers(t, 3)
	})
	h.shell.Exec(t, `echo '{ apiVersion: meshwright.io/v1, kind: RoleBinding, metadata: { name: registry }, spec: { role: installer, cluster: edge/shop-1,
		subjects: [{ user: "`+issuer+`#system:serviceaccount:default:default" }] } }' | meshwright apply -f -`)
	h.shell.Exec(t, "kubectl create token default --audience meshwright >token; export SSL_CERT_FILE=$PWD/hub/ca.crt")
	h.follow(t, "helm registry login")
	h.shell.Exec(t, "helm pull oci://meshwright.example:9018/bundles/edge/shop-1 && unset SSL_CERT_FILE")
}

// cutOffMember drops the packets between a follower and the other members.
func (h *hub) cutOffMember(t *testing.T) {
	pod, healthy := "meshwright-1", "meshwright-2"
	if h.awaitMembers(t, 3) == pod {
		pod, healthy = healthy, pod
	}
	address := h.Run(t, "kubectl -n meshwright get pod "+pod+" -o jsonpath='{.status.podIP}'")
	firewall := "iptables %[1]s FORWARD -s %[2]s -p tcp --dport 9019 -j DROP; iptables %[1]s FORWARD -d %[2]s -p tcp --dport 9019 -j DROP"
	h.Run(t, fmt.Sprintf(firewall, "--insert", address))

	// kube-proxy's rules include a comment for each endpoint that receives connections.
	h.Await(t, "rules=$(iptables-save -t nat); [[ $rules != *'meshwright/meshwright:rest -> "+address+":'* ]]")
	h.Run(t, "rules=$(iptables-save -t nat); [[ $rules = *'meshwright/meshwright-xds:xds-tls -> "+address+":'* ]]")
	for range 30 {
		if err := h.writer.write(); err != nil {
			t.Fatal(err)
		}
	}
	h.await(t, fmt.Sprintf(`! echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": %q}}' |
		kubectl create --raw '/api/v1/namespaces/meshwright/pods/%[1]s/eviction?dryRun=All' -f -`, healthy), "disruption budget")

	h.Run(t, fmt.Sprintf(firewall, "--delete", address))
	h.awaitMembers(t, 3)
	h.writer.check(t)
}

func (h *hub) loseVolume(t *testing.T) {
	h.writer.during(t, func() {
		h.follow(t, "delete pod meshwright-0")
		h.awaitMembers(t, 3)
	})
}

// controlPlane selects the agent and istiod.
const controlPlane = "--selector 'app.kubernetes.io/instance in (agent, istiod)'"

// loseMajority recovers the store from a single volume. While the hub is down, the agent and istiod restart
// together.
func (f *fleet) loseMajority(t *testing.T) {
	h := f.hub
	h.await(t, "meshwright admin members", `(?m)^meshwright-0\S+ +voter +\w+ +\d+ +0 `)
	h.Run(t, "kubectl -n meshwright delete persistentvolumeclaim data-meshwright-{1,2} --wait=false")
	h.replacePods(t, "meshwright-1 meshwright-2")
	h.await(t, "kubectl -n meshwright get pods --no-headers", `^(meshwright-\d +0/1 +Running .*\n){3}$`)
	h.follow(t, "recovery.pod=meshwright-0")

	h.Run(t, "kubectl -n istio-system delete pods "+controlPlane)
	h.Await(t, "kubectl -n istio-system wait pods "+controlPlane+" --for=condition=Ready && test $(kubectl -n istio-system get pods "+controlPlane+" -o name | wc -l) = 2")
	h.await(t, istiodConfig, `"/items"`)

	h.follow(t, "recovery.confirm=true")
	h.awaitMembers(t, 3)
	h.writer.check(t)
	f.allowPath(t, "/recovered")
}

func (h *hub) shrink(t *testing.T) {
	h.followForwarded(t, "values --set replicas=1", 9018)
	h.awaitMembers(t, 1)
	h.writer.check(t)
}

// scaleEarly installs one node whose volume is provisioned late, and scales to three replicas outside of Helm.
// The two new pods must not start their own stores, and must join after an upgrade.
func (h *hub) scaleEarly(t *testing.T) {
	h.shell.Exec(t, "helm uninstall meshwright --namespace meshwright && kubectl -n meshwright delete persistentvolumeclaim --all")
	h.Run(t, `kubectl -n meshwright create -f - <<EOF
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data-meshwright-0 }
spec: { storageClassName: late, accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
EOF`)
	h.shell.Exec(t, `helm install meshwright deploy/helm/meshwright --namespace meshwright --values hub/values.yaml \
		--set image.repository=registry.example/meshwright,image.tag=1,replicas=1,backups.enabled=false`)
	h.assignAddresses(t)
	h.Run(t, "kubectl -n meshwright scale statefulset meshwright --replicas=3")
	for _, pod := range []string{"meshwright-1", "meshwright-2"} {
		h.await(t, "kubectl -n meshwright logs "+pod, "--join: must include this node's address")
	}
	h.AddVolumes(t, "late", "ReadWriteOnce", 1)
	h.await(t, "meshwright admin members", `^ADDRESS.*\nmeshwright-0\S+ +voter +leader .*\n$`)
	h.writer = newWriter(t, h.shell.Dir+"/hub")
	h.writer.during(t, func() {
		h.follow(t, "--set replicas=3 --force")
		h.awaitMembers(t, 3)
	})
}

// correctImage installs three nodes with a wrong image, and repairs them as "What can go wrong" says.
func (h *hub) correctImage(t *testing.T) {
	h.shell.Exec(t, "helm uninstall meshwright --namespace meshwright --wait")
	h.await(t, "kubectl -n meshwright get pods", "No resources")
	h.shell.Exec(t, `helm install meshwright deploy/helm/meshwright --namespace meshwright --values hub/values.yaml \
		--set image.repository=registry.example/meshwright,image.tag=l,backups.enabled=false`)
	h.assignAddresses(t)
	h.await(t, "kubectl -n meshwright get pods --no-headers", `^(.*Image.*\n){3}$`)

	h.shell.Exec(t, helmUpgrade+"--set image.tag=1")
	h.await(t, "kubectl -n meshwright get pod meshwright-2", "Running")
	h.replacePods(t, "meshwright-0 meshwright-1")
	h.awaitMembers(t, 3)
}
