package cli

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// KubernetesFlags holds the flags that select a cluster's API server.
type KubernetesFlags struct{ kubeconfig, context string }

// AddTo adds --kubeconfig and --kube-context to cmd.
func (k *KubernetesFlags) AddTo(cmd *cobra.Command) {
	cmd.Flags().StringVar(&k.kubeconfig, "kubeconfig", "",
		"The kubeconfig `file` for the cluster's API server. Defaults to kubectl's configuration.")
	cmd.Flags().StringVar(&k.context, "kube-context", "", "The kubeconfig `context` to use.")
}

// NamesContext reports whether the user has specified --kube-context.
func (k *KubernetesFlags) NamesContext() bool { return k.context != "" }

// ContextName returns the name of the selected kubeconfig context, for messages.
func (k *KubernetesFlags) ContextName() string {
	kubeconfig, _ := k.loader().RawConfig() // Config reports the error
	return cmp.Or(k.context, kubeconfig.CurrentContext, "this pod's cluster")
}

func (k *KubernetesFlags) loader() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = k.kubeconfig
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{CurrentContext: k.context})
}

// Config returns the configuration for the selected API server.
func (k *KubernetesFlags) Config() (*rest.Config, error) {
	config, err := k.loader().ClientConfig()
	if err != nil {
		return nil, Usagef("no Kubernetes cluster is configured; check --kubeconfig and --kube-context: %w", err)
	}
	return config, nil
}

// ReadKubeconfig determines the API server and the process's namespace from a file, or else from the pod. Without
// either, the result is nil. It ignores kubectl's default kubeconfig, which could point to any cluster.
func ReadKubeconfig(file string) (_ *rest.Config, namespace string, _ error) {
	loader := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(&clientcmd.ClientConfigLoadingRules{ExplicitPath: file},
		&clientcmd.ConfigOverrides{})
	config, err := loader.ClientConfig()
	if file == "" && clientcmd.IsEmptyConfig(err) {
		return nil, "", nil
	}
	if err == nil {
		namespace, _, err = loader.Namespace()
	}
	if err != nil {
		return nil, "", fmt.Errorf("--kubeconfig: %w", err)
	}
	return config, namespace, nil
}
