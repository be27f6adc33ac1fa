package credential

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
)

var errNoCertificate = errors.New("contains no PEM certificate")

// ParseClientTLS returns the TLS configuration of a client that trusts the CAs in ca and presents
// cert. All arguments are PEM. Without ca the client trusts the system's CAs, and without cert and
// key it presents no certificate.
//
// The configuration is safe to use even with an error: an invalid ca trusts no server, and an
// invalid key pair is not presented.
func ParseClientTLS(ca, cert, key []byte) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if len(ca) > 0 {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(ca) {
			return config, errNoCertificate
		}
	}
	if len(cert) > 0 || len(key) > 0 {
		pair, err := tls.X509KeyPair(cert, key)
		if err != nil {
			return config, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// LoadClientTLS is [ParseClientTLS] for files, each of which may be "". It reads them once.
func LoadClientTLS(caFile, certFile, keyFile string) (*tls.Config, error) {
	content, err := ReadPEMFiles(caFile, certFile, keyFile)
	if err != nil {
		return nil, err
	}
	config, err := ParseClientTLS(content[0], content[1], content[2])
	if errors.Is(err, errNoCertificate) {
		err = fmt.Errorf("%s %w", caFile, err)
	}
	return config, err
}
