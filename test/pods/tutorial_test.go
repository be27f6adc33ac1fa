package pods

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// nodeAddress is the address of shop-1's node in docs/tutorial/fleet.md.
const nodeAddress = "192.0.2.10"

// detour runs a part of the setup that only a full run includes. The setup works with and without it.
func detour(t *testing.T, name string, run func(*testing.T)) {
	hasPassed := t.Run(name, func(t *testing.T) {
		skipIfShort(t)
		run(t)
	})
	if !hasPassed {
		t.FailNow()
	}
}

// follow runs each command of the block that contains text on the node of the cluster that it names, because an API server
// can't be reached from outside.
func (f *fleet) follow(t *testing.T, text string) {
	t.Helper()
	for _, command := range f.hub.block(t, text).Commands {
		if strings.Contains(command.Text, "shop-2") {
			f.shop2.shell.Run(t, command)
		} else {
			f.shop1.shell.Run(t, command)
		}
	}
}

// expectFailure runs a command that must fail with an output that matches pattern, and returns the submatches.
func (s *cluster) expectFailure(t *testing.T, command, pattern string) []string {
	t.Helper()
	output, code := s.shell.Try(t, command)
	match := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if code == 0 || match == nil {
		t.Fatalf("%s exits with %d, want an error that matches %s:\n%s", command, code, pattern, output)
	}
	return match
}

func (f *fleet) provideImage(t *testing.T) {
	for _, s := range f.clusters() {
		s.follow(t, "export NODE")
	}
	f.shop1.shell.Exec(t, "cd "+repository.Path(t, ""))
	f.shop1.follow(t, "make image")
	f.shop1.shell.Exec(t, "cd "+f.dir)
	for _, s := range f.clusters() {
		s.follow(t, "images import")
	}
	f.follow(t, "run check")
}

func (f *fleet) installHub(t *testing.T) {
	h := f.hub
	initialize := h.block(t, "--host $NODE").Commands[0]
	install := h.block(t, "--install meshwright").Commands
	h.shell.Run(t, initialize)

	detour(t, "WrongHostAndImage", func(t *testing.T) {
		h.shell.Exec(t, "rm -r hub && kubectl delete namespace meshwright") // The output above is only that of a first attempt.
		h.shell.Exec(t, "(NODE=192.0.2.1; "+initialize.Text+")")
		h.shell.Exec(t, "(IMAGE=registry.example/meshwright:l; "+install[0].Text+")")
		h.await(t, "kubectl -n meshwright get pods", "ErrImagePull|ImagePullBackOff")

		h.shell.Run(t, install...)
		h.expectFailure(t, "meshwright auth whoami", "this address is right")
		repair := h.expectFailure(t, initialize.Text, `run:\n(.*)`)[1]
		h.shell.Exec(t, repair)
		h.shell.Exec(t, initialize.Text)
	})
	h.shell.Run(t, install...)
	h.shell.Retry(t, h.block(t, "Name:      admin").Commands...) // kube-proxy opens the port after the pod is ready
}

func (f *fleet) join(t *testing.T) {
	f.hub.follow(t, "ca init --root")
	for i, s := range f.clusters() {
		s.Run(t, fmt.Sprint("kubectl label node node topology.kubernetes.io/region=eu-north topology.kubernetes.io/zone=eu-north-", i+1))
	}
	lines := f.hub.block(t, "KUBE_CONTEXT=shop-1").Commands

	detour(t, "WrongJoin", func(t *testing.T) {
		f.hub.follow(t, "ca init --root")
		f.shop1.expectFailure(t, "(export TIMEOUT=10 NODE=192.0.2.1 IMAGE=registry.example/meshwright:l; "+lines[0].Text+")", "Failed to pull image")
		edit := f.shop1.expectFailure(t, lines[0].Text, "other values.*`(.*)`, set spec.gateways")[1]
		f.shop1.shell.Exec(t, "EDITOR='sed -i s/192.0.2.1/192.0.2.10/' "+edit)

		// This attempt fails after the agent has connected.
		f.shop2.expectFailure(t, "(export TIMEOUT=30 ISTIO_OPTIONS=--set=global.hub=absent.example,global.tag=1; "+lines[1].Text+")", "pod of istiod did not")
	})
	f.follow(t, "KUBE_CONTEXT=shop-1")

	detour(t, "FalseJoin", func(t *testing.T) {
		s := f.shop2
		s.expectFailure(t, "sh hub/shop-1.sh", "this cluster has joined as shop-2")
		// The agent is ready without a hub, because it has a stored configuration.
		s.expectFailure(t, "HUBS=192.0.2.10:1 TIMEOUT=30 sh hub/shop-2.sh", "has not connected to the hub")
		choice := s.expectFailure(t, "sh hub/shop-2.sh", `(HUBS=\S+) +to use.*\n +HUBS=192.0.2.10:1 +to keep`)[1]
		s.shell.Exec(t, choice+" sh hub/shop-2.sh")
	})
	f.hub.shell.Retry(t, f.hub.block(t, "...2 Healthy").Commands...)
}

func (f *fleet) deploySample(t *testing.T) {
	f.follow(t, "example/sample.yaml")
	f.checkSample(t)
}

// checkSample waits until the sample's call works, and both clusters are connected and healthy.
func (f *fleet) checkSample(t *testing.T) {
	t.Helper()
	f.shop2.shell.Retry(t, f.shop2.block(t, "apples").Commands...)
	for _, s := range f.clusters() {
		s.await(t, "kubectl -n istio-system exec deployment/agent -- meshwright agent status", `"connected":true`)
		f.awaitHealth(t, s, response.StateHealthy, "")
	}
}

// admitColleague follows docs/tasks/team.md. The colleague works in the terminal of shop-2.
func (f *fleet) admitColleague(t *testing.T) {
	colleague := f.shop2
	f.hub.follow(t, "alice --role")
	colleague.shell.Exec(t, "MESHWRIGHT_CONTEXTS_FILE=$PWD/alice.yaml")
	colleague.follow(t, "context use alice")
	colleague.expectFailure(t, "meshwright delete service catalog", "editor")

	f.hub.follow(t, "alice --out")
	colleague.shell.Exec(t, "meshwright status")
	f.hub.follow(t, "delete rolebinding alice")
	colleague.expectFailure(t, "meshwright status", "role")
	colleague.shell.Exec(t, "cd .. && MESHWRIGHT_CONTEXTS_FILE=$PWD/contexts.yaml")
}

func (f *fleet) loseKeyDirectory(t *testing.T) {
	h := f.hub
	h.shell.Exec(t, "mv hub lost-hub")
	h.follow(t, "get secret keys")
	h.follow(t, "mv ~/store-keys")
	h.awaitMembers(t, 1)
	h.expectFailure(t, "meshwright status --cert-file lost-hub/admin.crt --key-file lost-hub/admin.key", "no response")
	f.checkSample(t)
}

// restoreFromVolume loses the data of the tutorial's hub, after a scheduled backup.
func (f *fleet) restoreFromVolume(t *testing.T) {
	h := f.hub
	h.shell.Exec(t, helmUpgrade+"--wait --set settings.backup-interval=1m")
	h.await(t, "kubectl -n meshwright logs meshwright-0", "backup created")
	h.shell.Run(t, h.block(t, "delete pod meshwright-0").Commands[:2]...)
	h.awaitMembers(t, 1)
	h.expectFailure(t, "meshwright status shop-1", "not found")

	h.save(t, "reader.yaml")
	h.follow(t, "apply -f reader.yaml")
	h.follow(t, "restore newest.backup")
	f.checkSample(t)
}

func (f *fleet) cleanUp(t *testing.T) {
	f.calls.suspend(slices.Collect(maps.Keys(expectedStatus))...)
	f.follow(t, "uninstall agent eastwestgateway")
	f.follow(t, "context delete")
	f.shop1.await(t, "helm list --all-namespaces --short", "^$")
}
