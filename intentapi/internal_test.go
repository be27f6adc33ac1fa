package intentapi

import "strings"

// ServedRoutes returns gin's routes as "METHOD template", without HEAD.
func ServedRoutes() map[string]bool {
	a := &API{}
	out := map[string]bool{}
	for _, r := range a.newEngine().Routes() {
		if r.Method == "HEAD" {
			continue
		}
		segments := strings.Split(r.Path, "/")
		for i, s := range segments {
			if strings.HasPrefix(s, ":") || strings.HasPrefix(s, "*") {
				segments[i] = "{" + s[1:] + "}"
			}
		}
		out[r.Method+" "+strings.Join(segments, "/")] = true
	}
	return out
}
