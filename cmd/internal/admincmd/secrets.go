package admincmd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// hubSecrets lists the Secrets that the hub's chart mounts, with the file of a [keyDir] for each of their keys. The keys of
// the CAs and of the admin stay outside the cluster.
var hubSecrets = []struct {
	name  string
	files map[string]string
}{
	{"keys", map[string]string{"keys": storeKeysFile}},
	{"members", map[string]string{"tls.crt": "members.crt", "tls.key": "members.key", "ca.crt": "members-ca.crt"}},
	{"server", map[string]string{"tls.crt": "server.crt", "tls.key": "server.key"}},
	{"clients", map[string]string{"ca.crt": "ca.crt"}},
}

// hubLocation holds the flags that say where a hub runs.
type hubLocation struct {
	kubernetes  cli.KubernetesFlags
	namespace   string
	isFilesOnly bool
}

func (l *hubLocation) addTo(cmd *cobra.Command) {
	l.kubernetes.AddTo(cmd)
	cmd.Flags().StringVarP(&l.namespace, "namespace", "n", "meshwright", "The `namespace` of the hub.")
	cmd.Flags().BoolVar(&l.isFilesOnly, "files-only", false,
		"Write no Secrets, because the hub runs outside Kubernetes, or another tool manages them.")
}

// clusterSecrets are the hub's Secrets in a cluster.
type clusterSecrets struct {
	client    *rest.RESTClient
	cluster   string // the kubeconfig context and the URL
	namespace string
	existing  map[string]*corev1.Secret
}

// readSecrets reads the hub's Secrets, and checks that they belong to d. With --files-only, it returns nil.
func (l *hubLocation) readSecrets(ctx context.Context, d keyDir) (*clusterSecrets, error) {
	if l.isFilesOnly {
		return nil, nil
	}
	config, err := l.kubernetes.Config()
	if err != nil {
		return nil, fmt.Errorf("%w\nFor a hub outside Kubernetes, add --files-only", err)
	}
	scheme := runtime.NewScheme() // client-go's typed clients would compile all API groups
	if err := corev1.AddToScheme(scheme); err != nil {
		return nil, err
	}
	config.APIPath = "/api"
	config.GroupVersion = &corev1.SchemeGroupVersion
	config.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	cluster := fmt.Sprintf("%s (%s)", l.kubernetes.ContextName(), config.Host)
	s := &clusterSecrets{cluster: cluster, namespace: l.namespace, existing: map[string]*corev1.Secret{}}
	if s.client, err = rest.RESTClientFor(config); err != nil {
		return nil, err
	}

	for _, wanted := range hubSecrets {
		secret := &corev1.Secret{}
		if err := s.request("GET").Name(wanted.name).Do(ctx).Into(secret); err == nil {
			s.existing[wanted.name] = secret
		} else if !apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("read the Secret %s in %s: %w", wanted.name, s, err)
		}
	}
	return s, s.checkKeys(d)
}

func (s *clusterSecrets) String() string { return "namespace " + s.namespace + " of " + s.cluster }

func (s *clusterSecrets) request(verb string) *rest.Request {
	return s.client.Verb(verb).Namespace(s.namespace).Resource("secrets")
}

// checkKeys returns an error if a Secret has another key or CA than d.
func (s *clusterSecrets) checkKeys(d keyDir) error {
	for _, wanted := range hubSecrets {
		secret := s.existing[wanted.name]
		for key, file := range wanted.files {
			if secret == nil || agrees(key, secret.Data[key], d[file]) {
				continue
			}
			return fmt.Errorf("nothing was changed, because the Secret %s in %s has other keys than this directory: "+
				"use the directory that this hub was set up with, and keep its files up to date; if it is lost, see `meshwright help tasks/recover-hub`",
				wanted.name, s)
		}
	}
	return nil
}

// agrees reports whether the stored value of a Secret's key belongs to the same hub as file.
func agrees(key string, stored, file []byte) bool {
	switch key {
	case corev1.TLSCertKey: // a renewal changes it
		return true
	case "ca.crt": // the hub may trust further CAs
		return bytes.Contains(stored, file)
	}
	return len(stored) > 0 && bytes.Contains(file, stored) // the file may keep the store keys of old backups
}

// createMissing creates the namespace and the Secrets that don't exist yet, and names them in out. It replaces nothing.
func (s *clusterSecrets) createMissing(ctx context.Context, d keyDir, out io.Writer) error {
	if err := s.client.Get().Resource("namespaces").Name(s.namespace).Do(ctx).Error(); apierrors.IsNotFound(err) {
		namespace := &corev1.Namespace{
			ObjectMeta: metav1.ObjectMeta{Name: s.namespace, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}},
		}
		if err := s.client.Post().Resource("namespaces").Body(namespace).Do(ctx).Error(); err != nil {
			return fmt.Errorf("create the %s: %w", s, err)
		}
	}

	var created []string
	for _, wanted := range hubSecrets {
		if s.existing[wanted.name] != nil {
			continue
		}
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: wanted.name}, Data: map[string][]byte{}}
		for key, file := range wanted.files {
			secret.Data[key] = d[file]
		}
		if err := s.request("POST").Body(secret).Do(ctx).Error(); err != nil {
			return fmt.Errorf("create the Secret %s in %s: %w; you can run this command again with --kube-context", wanted.name, s, err)
		}
		created = append(created, wanted.name)
	}

	if len(created) == 0 {
		fmt.Fprintf(out, "The Secrets already exist in %s.\n", s)
	} else {
		fmt.Fprintf(out, "Created these Secrets in %s: %s.\n", s, strings.Join(created, ", "))
	}
	return nil
}

// updateCertificates writes the certificates of the leaves into the Secrets, all of which must exist.
func (s *clusterSecrets) updateCertificates(ctx context.Context, d keyDir) error {
	for _, wanted := range hubSecrets {
		file, hasLeaf := wanted.files[corev1.TLSCertKey]
		if !hasLeaf {
			continue
		}
		secret := s.existing[wanted.name]
		secret.Data[corev1.TLSCertKey] = d[file]
		if err := s.request("PUT").Name(wanted.name).Body(secret).Do(ctx).Error(); err != nil {
			return fmt.Errorf("update the Secret %s in %s: %w; you can run this command again", wanted.name, s, err)
		}
	}
	return nil
}
