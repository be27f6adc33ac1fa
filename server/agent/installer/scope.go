package installer

import (
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// scope selects the objects of a kind in one namespace, or in all if namespace is empty.
type scope struct {
	schema.GroupKind
	namespace string
}

func (s scope) contains(o *unstructured.Unstructured) bool {
	if s.GroupKind != o.GroupVersionKind().GroupKind() {
		return false
	}
	return s.namespace == "" || s.namespace == o.GetNamespace()
}

// scopesOf returns the scopes in which the installer lists and watches kinds.
func (i *Installer) scopesOf(kinds map[schema.GroupKind]bool) map[scope]bool {
	scopes := map[scope]bool{}
	for kind := range kinds {
		namespaces := []string{metav1.NamespaceAll}
		if kind == (schema.GroupKind{Kind: "Secret"}) && len(i.SecretNamespaces) > 0 {
			namespaces = i.SecretNamespaces
		}
		for _, namespace := range namespaces {
			scopes[scope{kind, namespace}] = true
		}
	}
	return scopes
}

// checkScope returns an error if the installer must not apply an object.
func (i *Installer) checkScope(o *unstructured.Unstructured) error {
	allowsSecrets := len(i.SecretNamespaces) == 0 || slices.Contains(i.SecretNamespaces, o.GetNamespace())
	if isSecret(o) && !allowsSecrets {
		return fmt.Errorf("the agent is not allowed to access Secrets in this namespace: add %s to secretNamespaces in the agent's chart, or to --secret-namespaces",
			o.GetNamespace())
	}
	if i.Agent != nil && canCutLink(o, i.Namespace) {
		return errors.New("the object could disconnect the agent from the hub, DNS, the API server or istiod: remove it from the intents, and apply it with kubectl if the cluster needs it")
	}
	return nil
}

// canCutLink reports whether o could block or redirect the agent's connections, which the hub would then be
// unable to undo. The object's spec is not evaluated. Istio's kinds can't affect the agent, because the agent
// has no proxy.
func canCutLink(o *unstructured.Unstructured, agentNamespace string) bool {
	isSystem := o.GetNamespace() == agentNamespace || o.GetNamespace() == metav1.NamespaceSystem
	isAPIServer := func(service string) bool {
		return o.GetNamespace() == metav1.NamespaceDefault && service == "kubernetes"
	}
	switch o.GetKind() {
	case "NetworkPolicy":
		return isSystem
	case "Service":
		return isSystem || isAPIServer(o.GetName())
	case "EndpointSlice":
		return isSystem || isAPIServer(o.GetLabels()["kubernetes.io/service-name"])
	}
	return false
}
