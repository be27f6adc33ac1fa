# Values for Istio's istiod chart: istiod reads its configuration from Meshwright over TLS.
meshConfig:
  configSources:
    # The host is one of the authorities in the cluster record, and is in Meshwright's certificate.
    - address: xds://shop-1.edge.example:15012
      tlsSettings:
        # Only SIMPLE uses TLS. With MUTUAL or ISTIO_MUTUAL, istiod silently connects in plaintext.
        mode: SIMPLE
        # The CA that issued Meshwright's certificate, inline: istiod does not read it from a file here.
        caCertificates: |
          -----BEGIN CERTIFICATE-----
          ...
          -----END CERTIFICATE-----
    # The cluster's own Kubernetes API.
    - address: k8s://
