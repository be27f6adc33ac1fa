package node

import (
	"fmt"
	"net/netip"

	"github.com/meshwright/meshwright/clusters/controllers/jwks"
)

// newJWKSUpdater creates the updater that fetches the keys for verifying end-user tokens.
func (n *Node) newJWKSUpdater() *jwks.Updater {
	networks, _ := n.config.jwksNetworks() // validated at startup
	return jwks.New(jwks.Config{
		Store:           n.store,
		Logger:          n.componentLogger("jwks"),
		RefreshInterval: n.config.JWKSRefreshInterval,
		Networks:        networks,
	})
}

func (c Config) jwksNetworks() ([]netip.Prefix, error) {
	var networks []netip.Prefix
	for _, text := range splitList(c.JWKSNetworks) {
		network, err := netip.ParsePrefix(text)
		if err != nil {
			return nil, fmt.Errorf("%q is not a CIDR such as 10.1.0.0/16", text)
		}
		networks = append(networks, network)
	}
	return networks, nil
}
