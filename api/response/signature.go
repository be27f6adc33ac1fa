package response

import "fmt"

// DeliveryText returns the text that the hub signs along with a cluster's whole bundle, so that an attacker can't
// substitute a part of it, an older bundle or another cluster's bundle. The arguments are the values of the response headers.
func DeliveryText(cluster, position, revision, signature string) []byte {
	return fmt.Appendf(nil, "cluster %s\nposition %s\nrevision %s\nsignature %s\n", cluster, position, revision, signature)
}
