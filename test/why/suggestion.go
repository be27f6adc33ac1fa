package why

import (
	"errors"
	"slices"

	"sigs.k8s.io/yaml"
)

// AddSuggestion returns a Service document with the clients that `meshwright why` has suggested. As the answer
// instructs, a suggested client replaces the client of the same name.
func AddSuggestion(document, suggestion string) (string, error) {
	var service map[string]any
	var suggested struct {
		Clients []any `json:"clients"`
	}
	if err := errors.Join(yaml.Unmarshal([]byte(document), &service), yaml.UnmarshalStrict([]byte(suggestion), &suggested)); err != nil {
		return "", err
	}
	spec, hasSpec := service["spec"].(map[string]any)
	if !hasSpec || len(suggested.Clients) == 0 {
		return "", errors.New("the document has no spec, or the suggestion has no clients")
	}

	clients, _ := spec["clients"].([]any)
	for _, added := range suggested.Clients {
		clients = append(slices.DeleteFunc(clients, func(client any) bool { return clientName(client) == clientName(added) }), added)
	}
	spec["clients"] = clients
	text, err := yaml.Marshal(service)
	return string(text), err
}

// clientName returns the name of a client, which is written either as a name or as a mapping.
func clientName(client any) any {
	if fields, isMapping := client.(map[string]any); isMapping {
		return fields["name"]
	}
	return client
}
