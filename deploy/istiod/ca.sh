#!/bin/sh
# Keeps the fleet's root CA and the clusters' intermediate CAs in the current directory. It needs OpenSSL 3.
#
#   ca.sh add NAME TRUST-DOMAIN   writes the directory NAME for the Secret cacerts, and the root CA if there is none
#   ca.sh revoke NAME             revokes the CA in that directory, and renames it
#
# Both update ca-crl.pem, which proxies need only after a revocation. Set ISTIO_NAMESPACE if istiod runs
# elsewhere than in istio-system.
set -eu
umask 077
days=3650

# new_ca makes the key and the certificate of a CA. Its arguments go to openssl.
new_ca() {
  openssl req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days $days \
    -addext keyUsage=critical,digitalSignature,keyCertSign,cRLSign "$@" 2>openssl.log || { cat openssl.log >&2; exit 1; }
  rm openssl.log
}

# as_ca runs `openssl ca` for the CA whose files begin with the first argument.
as_ca() {
  prefix=$1
  shift
  touch "$prefix-revoked.txt"
  # The extension makes it a list of version 2, the only one that istiod reads.
  printf '[ca]\ndefault_ca=ca\ndatabase=%s\ndefault_md=sha256\nunique_subject=no\ncrl_extensions=crl\n[crl]\nauthorityKeyIdentifier=keyid\n' "$prefix-revoked.txt" |
    openssl ca -config /dev/stdin -cert "$prefix-cert.pem" -keyfile "$prefix-key.pem" -crldays $days "$@" 2>openssl.log || { cat openssl.log >&2; exit 1; }
  rm openssl.log
}

case "${1:-} $#" in
"add 3")
  [ -e root-cert.pem ] || new_ca -subj "/O=Istio/CN=Root CA" -keyout root-key.pem -out root-cert.pem -addext basicConstraints=critical,CA:true
  mkdir "$2"
  # Envoy also takes a DNS name for an identity, so those are limited too. istiod needs some for itself.
  # Proxies find a CA's revocation list by its name, which must differ from that of an earlier CA of the cluster.
  new_ca -subj "/O=Istio/L=$2/CN=Intermediate CA $(openssl rand -hex 8)" -CA root-cert.pem -CAkey root-key.pem -keyout "$2/ca-key.pem" -out "$2/ca-cert.pem" \
    -addext basicConstraints=critical,CA:true,pathlen:0 \
    -addext "nameConstraints=critical,permitted;URI:$3,permitted;DNS:${ISTIO_NAMESPACE:-istio-system}.svc"
  cp root-cert.pem "$2"
  cat "$2/ca-cert.pem" root-cert.pem >"$2/cert-chain.pem"
  as_ca "$2/ca" -gencrl -out "$2/own-crl.pem"
  ;;
"revoke 2")
  as_ca root -revoke "$2/ca-cert.pem"
  mv "$2" "$2.revoked.$(date +%s)"
  ;;
*)
  echo "usage: $0 add NAME TRUST-DOMAIN | revoke NAME" >&2
  exit 2
  ;;
esac

# A proxy that has any list refuses the certificates of each CA whose list it lacks.
as_ca root -gencrl -out ca-crl.pem
find . -name own-crl.pem -exec cat {} + >>ca-crl.pem
