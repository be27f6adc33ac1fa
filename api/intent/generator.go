package intent

import (
	"strings"
)

// GeneratorResultPath returns the path of a generator's result for a cluster.
func GeneratorResultPath(generator, cluster Path) Path {
	return generator + Path(strings.TrimPrefix(string(cluster), "/v2"))
}

// ResultCluster returns the path of the cluster that the generator result at p belongs to.
func (p Path) ResultCluster() Path {
	return "/v2" + p[len(p.Parent()):]
}
