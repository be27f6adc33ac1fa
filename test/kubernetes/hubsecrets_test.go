package kubernetes

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
)

// TestHubSecrets checks that `meshwright admin init` and `renew` never replace a key in the cluster.
func TestHubSecrets(t *testing.T) {
	t.Parallel()
	shell := doctest.NewSession(t, doctest.Config{Env: Start(t).environment()})
	const implicit = "meshwright admin init --host hub.example "
	const initialize = implicit + "--kube-context $(kubectl config current-context) "
	const printSecrets = "kubectl -n meshwright get secrets -o jsonpath='{..data}'"

	// An existing directory is never sent to the current context.
	shell.Exec(t, implicit+"second --files-only && "+implicit+"second && ! "+implicit+"second --change-address")
	shell.Exec(t, "! kubectl get namespace meshwright")

	shell.Exec(t, implicit+"first")
	before := shell.Exec(t, printSecrets)

	for command, want := range map[string]string{
		initialize + "new":                       "has other keys",
		initialize + "second":                    "has other keys",
		initialize + "first -n other":            "not for the namespace other",
		"meshwright admin renew second":          "has other keys",
		"meshwright admin renew first -n absent": "are not in namespace absent",
	} {
		if output, code := shell.Try(t, command); code == 0 || !strings.Contains(output, want) {
			t.Errorf("%s exits with %d, want the error %q:\n%s", command, code, want, output)
		}
	}
	shell.Exec(t, "test ! -e new && kubectl -n meshwright delete secret members && "+initialize+"first")
	if shell.Exec(t, printSecrets) != before {
		t.Error("the Secrets have changed")
	}
	for _, file := range []string{"ca.key", "members-ca.key", "admin.key"} {
		if strings.Contains(before, strings.TrimSpace(shell.Exec(t, "base64 -w0 first/"+file))) {
			t.Errorf("the cluster has %s", file)
		}
	}

	shell.Exec(t, "cp -r first copy && meshwright admin init copy --host new.example --change-address")
	shell.Exec(t, "meshwright admin renew first && "+initialize+"first --host new.example")
	shell.Exec(t, `kubectl -n meshwright get secret server -o jsonpath='{.data.tls\.crt}' | base64 -d | cmp - first/server.crt`)
}
