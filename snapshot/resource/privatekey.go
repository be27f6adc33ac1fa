package resource

import "github.com/meshwright/meshwright/api/intent"

// PrivateKeys returns references to the private keys in secrets, for the audit log.
func PrivateKeys(secrets []*Resource, originsOf func(*Resource) []intent.Path) (keys []intent.KeyRef, err error) {
	for _, o := range secrets {
		manifest, err := o.Manifest()
		if err != nil {
			return nil, err
		}
		data, _ := manifest["data"].(map[string]any)
		if key, ok := data["tls.key"].(string); ok { // base64-encoded, as in the intent
			for _, origin := range originsOf(o) {
				keys = append(keys, intent.KeyRef{Path: origin, Fingerprint: intent.KeyFingerprint(key)})
			}
		}
	}
	return keys, nil
}
