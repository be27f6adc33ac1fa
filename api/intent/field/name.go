package field

import (
	"fmt"
	"strings"
)

// maxName is the maximum length of a DNS label.
const maxName = 63

// CheckName checks the name of a project, group, cluster or intent. It returns a violation message, or
// "" if the name is valid.
func CheckName(name string) string {
	switch {
	case name == "":
		return "must not be empty"
	case len(name) > maxName:
		return fmt.Sprintf("must be at most %d characters, but has %d", maxName, len(name))
	case !isName(name):
		return fmt.Sprintf("%q must start and end with a letter or digit and contain only letters, digits, '-', '_' and '.'", name)
	}
	return ""
}

// isName reports whether s consists of letters, digits, '-', '_' and '.', and
// starts and ends with a letter or digit. EMCO's names and the parts of
// Kubernetes labels have this form.
func isName(s string) bool {
	for i, c := range []byte(s) {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9':
		case (c == '-' || c == '_' || c == '.') && i > 0 && i < len(s)-1:
		default:
			return false
		}
	}
	return s != ""
}

// CheckClusterName checks that s has the form provider/cluster. A document may omit the default provider, which
// is added before this check.
func CheckClusterName(s string) string {
	provider, cluster, ok := strings.Cut(s, "/")
	if !ok && CheckName(s) == "" {
		return fmt.Sprintf("%q must have the form provider/cluster", s)
	}
	if !ok || CheckName(provider) != "" || CheckName(cluster) != "" {
		return fmt.Sprintf("%q must be the name of a cluster, such as shop-1 or edge/shop-1", Clip(s))
	}
	return ""
}

// CheckDNSLabel checks that s is a DNS label (RFC 1123, section 2.1), with Kubernetes' additional restrictions.
func CheckDNSLabel(s string) string {
	switch {
	case s == "":
		return "must not be empty"
	case len(s) > 63:
		return fmt.Sprintf("must be at most 63 characters, but has %d", len(s))
	case strings.Trim(s, "-abcdefghijklmnopqrstuvwxyz0123456789") != "" || s[0] == '-' || s[len(s)-1] == '-':
		return fmt.Sprintf("%q must be a DNS-1123 label: lower-case letters, digits and '-', starting and ending with a letter or digit", s)
	}
	return ""
}

// CheckDNSName checks that s is a valid Kubernetes object name: DNS labels joined by dots.
func CheckDNSName(s string) string {
	if s == "" {
		return "must not be empty"
	}
	if len(s) > 253 {
		return fmt.Sprintf("must be at most 253 characters, but has %d", len(s))
	}
	for label := range strings.SplitSeq(s, ".") {
		if CheckDNSLabel(label) != "" {
			return fmt.Sprintf("%q must be a DNS-1123 name: lower-case letters, digits, '-' and '.', each part starting and ending with a letter or digit",
				Clip(s))
		}
	}
	return ""
}

// CheckLabelKey checks that key is a Kubernetes label key: a name with an optional DNS prefix.
func CheckLabelKey(key string) string {
	name := key
	if prefix, rest, ok := strings.Cut(key, "/"); ok {
		if CheckDNSName(prefix) != "" {
			return fmt.Sprintf("label key %q: the part before / must be a DNS name", Clip(key))
		}
		name = rest
	}
	if len(name) > 63 || !isName(name) {
		return fmt.Sprintf("label key %q: must be 1 to 63 letters, digits, '-', '_' and '.', starting and ending with a letter or digit",
			Clip(key))
	}
	return ""
}

// CheckLabelValue checks the value of a Kubernetes label.
func CheckLabelValue(value string) string {
	if value == "" {
		return ""
	}
	if len(value) > 63 || !isName(value) {
		return fmt.Sprintf("value %q must be at most 63 letters, digits, '-', '_' and '.', starting and ending with a letter or digit",
			Clip(value))
	}
	return ""
}
