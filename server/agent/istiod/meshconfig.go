package istiod

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"time"
)

// MeshConfig contains an istiod's release and selected fields of the mesh configuration that it uses.
type MeshConfig struct {
	Release string `json:"-"`
	CA      CA     `json:"-"`

	ConfigSources      []struct{ Address string }
	TrustDomain        string
	TrustDomainAliases []string
	CACertificates     []struct {
		PEM          string
		TrustDomains []string
	}
	EnableAutoMTLS         *bool
	RootNamespace          string
	DefaultServiceExportTo []string
	DefaultConfig          struct {
		ProxyMetadata   map[string]string
		GatewayTopology struct{ ProxyProtocol *struct{} }
	}
	PathNormalization struct{ Normalization string }
}

// maxMeshConfigBytes is twice the limit of the ConfigMap that holds a mesh configuration.
const maxMeshConfigBytes = 2 << 20

// CA holds the expiration times of istiod's CA certificates. The times are zero if istiod is not the CA.
type CA struct {
	RootExpiry  time.Time
	ChainExpiry time.Time // zero if istiod signs with the root
}

// metricsInterval is how often istiod's metrics are read.
const metricsInterval = 30 * time.Second

func (i *istiod) readMeshConfig(ctx context.Context) (MeshConfig, error) {
	if time.Since(i.metricsReadAt) >= metricsInterval {
		ca, rejected, err := i.pages.readMetrics(ctx)
		if err != nil {
			return MeshConfig{}, err
		}
		i.ca = ca
		i.metricsReadAt = time.Now()
		i.rejections.setTotal(rejected)
	}

	c := MeshConfig{Release: i.release, CA: i.ca}
	err := i.pages.read(ctx, "/debug/mesh", func(body io.Reader) error {
		return json.NewDecoder(io.LimitReader(body, maxMeshConfigBytes)).Decode(&c)
	})
	return c, err
}

// readMetrics scans the metrics line by line, because a parser would hold all of them in memory.
func (p *pages) readMetrics(ctx context.Context) (ca CA, rejected float64, err error) {
	gauges := map[string]*time.Time{
		"citadel_server_root_cert_expiry_timestamp":  &ca.RootExpiry,
		"citadel_server_cert_chain_expiry_timestamp": &ca.ChainExpiry,
	}
	err = p.read(ctx, "/metrics", func(body io.Reader) error {
		lines := bufio.NewScanner(body)
		lines.Buffer(nil, maxPageBytes) // a label may contain a whole error from Envoy
		for lines.Scan() {
			name, value, _ := strings.Cut(lines.Text(), " ")
			number, _ := strconv.ParseFloat(value, 64)
			if strings.HasPrefix(name, "pilot_total_xds_rejects") {
				rejected += number
			} else if gauges[name] != nil && number > 0 {
				*gauges[name] = time.Unix(int64(number), 0).UTC()
			}
		}
		return lines.Err()
	})
	return ca, rejected, err
}
