package field

import "testing"

func TestSanitizeName(t *testing.T) {
	for _, name := range []string{"", "*", "[fd00::7]:15014", "1.29.6+fips", "app.kubernetes.io/name=a,b=C_1", "sidecar~10.0.0.7~istiod.ns~ns.svc.cluster.local", InvalidName} {
		if got := SanitizeName(name); got != name {
			t.Errorf("SanitizeName(%q) = %q, want it unchanged", name, got)
		}
	}
	for _, name := range []string{"a b", "a\n", "a;id", "a|sh", "$(id)", "`id`", "a'", "\x1b[2J", "\xff"} {
		if got := SanitizeName(name); got != InvalidName {
			t.Errorf("SanitizeName(%q) = %q, want %q", name, got, InvalidName)
		}
	}
}

func TestSanitizeText(t *testing.T) {
	for text, want := range map[string]string{
		`field "größe" is <nil>`:                `field "größe" is <nil>`,
		"2 errors\r\n\t* first\n\t* second\n\n": "2 errors;  * first;  * second",
		"\x1b]52;c;aWQK\a\x1b[2J":               "?]52;c;aWQK??[2J",
		"a\u009bb\x9bc\u202ed\u2028e\x7f":       "a?b\ufffdc?d e?",
	} {
		if got := SanitizeText(text); got != want {
			t.Errorf("SanitizeText(%q) = %q, want %q", text, got, want)
		}
	}
}
