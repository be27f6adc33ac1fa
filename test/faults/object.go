package faults

import (
	"encoding/json"
	"fmt"
	"strconv"
)

// numberLabel is the label that holds an object's number.
const numberLabel = "number"

func entryName(client int) string { return fmt.Sprintf("client-%d", client) }

func objectPath(client int) string {
	return "/v2/projects/shop/groups/prod/istio-resources/" + entryName(client)
}

// object returns a ServiceEntry for cluster edge/shop-1, labeled with the write's number.
func object(client, number int) string {
	return fmt.Sprintf(`
metadata: {name: %[1]s}
spec:
  clusters: [shop-1]
  resource:
    apiVersion: networking.istio.io/v1
    kind: ServiceEntry
    metadata: {name: %[1]s, namespace: default, labels: {%[2]s: "%[3]d"}}
    spec:
      hosts: [%[1]s.example]
      ports: [{number: 80, name: http, protocol: HTTP}]
      resolution: DNS
`, entryName(client), numberLabel, number)
}

// numberOf returns the number in an object that a node returned.
func numberOf(answer []byte) (int, error) {
	var o struct {
		Spec struct {
			Resource struct {
				Metadata struct{ Labels map[string]string }
			}
		}
	}
	if err := json.Unmarshal(answer, &o); err != nil {
		return 0, fmt.Errorf("%s: %w", answer, err)
	}
	return strconv.Atoi(o.Spec.Resource.Metadata.Labels[numberLabel])
}
