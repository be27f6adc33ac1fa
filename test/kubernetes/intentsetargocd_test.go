//go:build manual

package kubernetes

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestArgoCD delivers commits with Argo CD's application controller, which prunes and heals automatically.
func TestArgoCD(t *testing.T) {
	m := startManagementCluster(t, doctest.ReadPage(t, "docs/tasks/gitops.md").Blocks)
	m.startController(t)
	m.connectShops(t)
	r := startArgoCD(t, m)
	r.writeSet(t, "shop", "prod", "", m.group, m.catalog)
	r.push(t)
	r.addApplication(t, "shop")
	r.expect(t, "shop", prodSet, readyEverywhere)

	r.keepEmergency(t)
	bundle, before := r.shell.Exec(t, "meshwright bundle shop-1 --project '*'"), r.revision(t)
	r.moveFile(t)
	r.renameSet(t)
	for _, entry := range r.history(t, before) {
		if then := r.shell.Exec(t, "meshwright bundle shop-1 --revision "+entry.Revision.String()); then != bundle {
			t.Errorf("the write %q has changed the shop's objects to:\n%s", entry.Message, then)
		}
	}
	r.restoreHub(t)
}

// keepEmergency revokes a client twice, and leaves the first confirmation in Git.
func (r *argoRepository) keepEmergency(t *testing.T) {
	confirmations := ""
	for i := range 2 {
		r.revokeTill(t)
		r.expect(t, "shop", prodSet, driftedCatalog)
		commit := func() {
			r.writeSet(t, "shop", "prod", "confirm: ["+confirmations+"]", fmt.Sprintln(r.group+"# comment", i), r.catalog)
			r.push(t)
		}
		commit()
		confirmations += r.expect(t, "shop", prodSet, readmittedTill) + ", "
		r.checkClients(t, "frontend")

		commit()
		r.expect(t, "shop", prodSet, readyEverywhere)
		r.checkClients(t, "frontend", "till")
	}
}

func takeoverFrom(set string) setStatus {
	return setStatus{"Rejected", "", overwrite + "service shop/prod/catalog would be taken over from apply set " + set + "; " + confirmCatalog}
}

func (r *argoRepository) moveFile(t *testing.T) {
	r.writeSet(t, "shop", "prod", "", r.group)
	r.writeSet(t, "team", "team", "", r.catalog)
	r.push(t)
	r.addApplication(t, "team")
	r.expect(t, "shop", prodSet, removedCatalog)

	r.writeSet(t, "team", "team", "confirm: ["+r.expect(t, "team", "shop/team", takeoverFrom("shop.prod"))+"]", r.catalog)
	r.push(t)
	r.expect(t, "team", "shop/team", readyEverywhere)
	r.expect(t, "shop", prodSet, readyEverywhere)
}

func (r *argoRepository) renameSet(t *testing.T) {
	r.writeSet(t, "team", "checkout", "", r.catalog)
	r.push(t)
	r.writeSet(t, "team", "checkout", "confirm: ["+r.expect(t, "team", "shop/checkout", takeoverFrom("shop.team"))+"]", r.catalog)
	r.push(t)
	r.expect(t, "team", "shop/checkout", readyEverywhere)
}

// restoreHub replaces the hub with a backup that lacks the last commit, which is a revocation.
func (r *argoRepository) restoreHub(t *testing.T) {
	r.shell.Exec(t, "meshwright admin backup --out old.backup")
	revoked := edit(r.catalog, ", till", "")
	r.writeSet(t, "team", "checkout", "", revoked)
	r.push(t)
	r.expect(t, "team", "shop/checkout", readyEverywhere)

	r.hub.Stop(t)
	r.hub.AddFlags("--data-dir", t.TempDir())
	r.hub.Launch(t)
	r.hub.WaitReady(t)
	r.shell.Exec(t, `meshwright admin restore --store $(meshwright admin backup --out empty.backup | awk '{print $NF}') old.backup`)
	r.expect(t, "team", "shop/checkout", setStatus{
		"Drifted", "0/2",
		"the hub has another apply of this set, at revision N by " + userPrefix + "shop:intents. To apply the files again, change spec.message",
	})

	r.writeSet(t, "team", "checkout", "message: restored", revoked)
	r.push(t)
	r.expect(t, "team", "shop/checkout", readyEverywhere)
	r.expect(t, "shop", prodSet, readyEverywhere)
	r.checkClients(t, "frontend")
}

// An argoRepository is a Git repository that Argo CD follows. Each Application has the name of its folder.
type argoRepository struct {
	*managementCluster
	head string
}

// startArgoCD runs Redis, and Argo CD's repository server and application controller. Argo CD's package contains no
// CustomResourceDefinitions, so the test defines the kinds without a schema.
func startArgoCD(t *testing.T, m *managementCluster) *argoRepository {
	for _, kind := range []string{"Application", "AppProject"} {
		m.Kubectl(t, fmt.Sprintf(`---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: %s.argoproj.io},
  spec: {group: argoproj.io, scope: Namespaced, names: {plural: %[1]s, kind: %s}, versions: [
    {name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`,
			strings.ToLower(kind)+"s", kind), "create", "-f", "-")
	}
	m.configureArgoCD(t)
	m.shell.Exec(t, `git init -q -b main repository && kubectl wait --for=condition=Established crd --all &&
		kubectl create secret generic argocd-secret -n argocd --from-literal server.secretkey=test &&
		kubectl label configmap/argocd-cm secret/argocd-secret -n argocd app.kubernetes.io/part-of=argocd`)
	m.Kubectl(t, `---
{apiVersion: argoproj.io/v1alpha1, kind: AppProject, metadata: {name: default, namespace: argocd},
  spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: shop}]}}`, "create", "-f", "-")

	freePort := func() string {
		_, port, _ := net.SplitHostPort(process.FreeAddr(t))
		return port
	}
	redis, repoServer, dir := freePort(), freePort(), t.TempDir()
	kubeconfig := testfile.Temp(t, edit(testfile.Read(t, m.Kubeconfig), "cluster: test,", "cluster: test, namespace: argocd,"))
	start := func(component string, args ...string) {
		cmd := m.command(binary(t, "argocd"), append(args, "--redis=127.0.0.1:"+redis, "--metrics-port="+freePort())...)
		cmd.Env = append(os.Environ(), "ARGOCD_BINARY_NAME=argocd-"+component, "HOME="+dir, "TMPDIR="+dir, "KUBECONFIG="+kubeconfig, "ARGOCD_FAKE_IN_CLUSTER=true",
			"ARGOCD_GPG_ENABLED=false", "ARGOCD_PLUGINSOCKFILEPATH="+t.TempDir(), "ARGOCD_ASK_PASS_SOCK="+filepath.Join(dir, "ask.sock"))
		process.Start(t, cmd)
	}
	process.Start(t, m.command(binary(t, "redis-server"), "--bind", "127.0.0.1", "--port", redis, "--save", ""))
	start("repo-server", "--address=127.0.0.1", "--port="+repoServer)
	start("application-controller", "--repo-server=127.0.0.1:"+repoServer)
	return &argoRepository{managementCluster: m}
}

// addApplication creates an Application. It prunes in the background, because the cluster has no garbage collector.
func (r *argoRepository) addApplication(t *testing.T, folder string) {
	r.Kubectl(t, strings.NewReplacer(
		"name: shop", "name: "+folder, "path: shop", "path: "+folder, "https://git.example/intents", "file://"+r.shell.Dir+"/repository",
		"ServerSideApply=true", "ServerSideApply=true, PrunePropagationPolicy=background",
	).Replace(doctest.Blocks(t, "docs/tasks/gitops.md")[0].Content()), "create", "-f", "-")
}

// writeSet writes a folder as the page does. field is added to the spec of its IntentSet.
func (r *argoRepository) writeSet(t *testing.T, folder, name, field string, documents ...string) {
	dir := "repository/" + folder + "/"
	var files []string
	for i, text := range documents {
		files = append(files, fmt.Sprintf("intents/%d.yaml", i))
		r.shell.Save(t, dir+files[i], text)
	}
	r.shell.Save(t, dir+"kustomization.yaml", edit(r.page[blockKustomization].Content(), "intents/group.yaml, intents/catalog.yaml", strings.Join(files, ", ")))
	r.shell.Save(t, dir+"intentset.yaml", edit(r.page[blockIntentSet].Content(), "name: prod", "name: "+name)+"  "+field+"\n")
}

func (r *argoRepository) push(t *testing.T) {
	r.head = strings.TrimSpace(r.shell.Exec(t, `(cd repository && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change && git rev-parse HEAD)`))
}

// expect waits until Argo CD has applied the last commit, and until the IntentSet's status and the Application's health
// agree with want. It returns the confirmation that the status asks for, if any.
func (r *argoRepository) expect(t *testing.T, application, set string, want setStatus) (confirmation string) {
	t.Helper()
	await := func(fields, want string) {
		t.Helper()
		wait.Every(t, time.Second, slowLimit, application+" to be "+want, func() error {
			// The annotation stands in for Git's webhook.
			got := r.Kubectl(t, "", "annotate", "application", application, "--namespace=argocd", "--overwrite", "argocd.argoproj.io/refresh=normal", "--output=jsonpath="+fields)
			if got != want {
				return fmt.Errorf("it is %s", got)
			}
			return nil
		})
	}
	await("{.status.sync.status} {.status.sync.revision}{.status.conditions}", "Synced "+r.head)
	confirmation = r.waitForStatus(t, set, want)
	await("{.status.health.status}", stateMeanings[want.State].health)
	return confirmation
}
