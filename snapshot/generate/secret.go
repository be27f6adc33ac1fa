package generate

import (
	"encoding/base64"

	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addIngressSecrets adds a Secret with the intent's certificate, key and CA
// certificates to each namespace with an ingress gateway.
func addIngressSecrets(x *plan.Ingress, out output) {
	if x.Certificates == nil {
		return
	}
	data := map[string][]byte{
		corev1.TLSCertKey:       decodePEM(x.Certificates.ServerCertificate),
		corev1.TLSPrivateKeyKey: decodePEM(x.Certificates.ServerPrivateKey),
	}
	if x.IsMutual {
		data[corev1.ServiceAccountRootCAKey] = decodePEM(x.Certificates.CACertificate) // ca.crt
	}
	for _, namespace := range plan.GatewayNamespaces(x.Gateways) {
		spec := kubernetes.NewSpec(&corev1.Secret{Type: corev1.SecretTypeTLS, Data: data})
		out.add(resource.Secret, namespace, roleExternal, spec)
	}
}

// addExternalServiceSecret adds the Secret that holds an external service's certificates, in the namespace of
// the proxy that uses them. Its type is always Opaque, because a Secret's type is immutable and could not
// follow a change in the certificates.
func addExternalServiceSecret(e *plan.ExternalService, out output) {
	t := e.Own.Spec.TLS
	if !e.Own.Spec.HasCredentials() || t.CredentialName != "" {
		return
	}
	secret := &corev1.Secret{Type: corev1.SecretTypeOpaque, Data: map[string][]byte{}}
	for key, text := range map[string]string{"tls.crt": t.ClientCertificate, "tls.key": t.ClientPrivateKey, "ca.crt": t.CACertificate} {
		if text != "" {
			secret.Data[key] = decodePEM(text)
		}
	}
	namespace := e.Namespace
	if e.Gateway != nil {
		namespace = e.Gateway.Namespace
	}
	out.add(resource.Secret, namespace, roleMain, kubernetes.NewSpec(secret))
}

// decodePEM decodes the base64-encoded PEM from an intent. The Secret's JSON encoding applies base64 again.
func decodePEM(text string) []byte {
	pem, _ := base64.StdEncoding.DecodeString(text) // already checked by the intent's validation
	return pem
}
