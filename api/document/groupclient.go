package document

import "strconv"

const groupClientsSchema = `{"type": "array",
	"description": "Apps in the group that are clients of every service in the group, including services added later. If a service declares a client with the same name, that declaration takes precedence.",
	"items": {"anyOf": [{"type": "string", "description": "An app that may make every call."}, {
		"type": "object", "required": ["name"], "additionalProperties": false, "description": "An app and the calls that it may make.", "properties": {
			"name": {"type": "string", "description": "The name of the app."},
			"allow": {"type": "array", "minItems": 1, "items": {"type": "string"},
				"description": "The only calls that the app may make, such as GET /metrics. If this field is set, the app is a client of only the HTTP services in the group."}}}]}}`

// expandGroupClients converts clients that are written as plain names into objects.
func (d *draft) expandGroupClients() {
	clients := listOf(d.Spec["clients"])
	for i, client := range clients {
		at := d.at + "/clients/" + strconv.Itoa(i)
		d.checkFields(at, mapOf(client), []string{"name", "allow"})
		if name, isName := client.(string); isName {
			clients[i] = map[string]any{"name": name}
		} else if calls, isPresent := mapOf(client)["allow"]; isPresent && calls == nil {
			d.refuse(at+"/allow", "has no value: list the allowed calls, such as [GET /metrics]")
		}
	}
}

func shortenGroupClients(spec map[string]any) {
	clients := listOf(spec["clients"])
	for i, client := range clients {
		if fields := mapOf(client); len(fields) == 1 {
			clients[i] = fields["name"]
		}
	}
}
