package admit

import "testing"

// FuzzGlobOf checks that the matcher and the search for a text give a pattern the same meaning.
func FuzzGlobOf(f *testing.F) {
	for _, pattern := range []string{"*", "/a", "/a*", "*a", "*a*", "/{*}/{**}/a", "a/*", "A*"} {
		for _, value := range []string{"/", "/a", "/a/a", "/a/a/a", "a/b", "a/b/c", "a*"} {
			f.Add(pattern, value)
		}
	}
	f.Fuzz(func(t *testing.T, pattern, value string) {
		for _, key := range []string{pathKey, userKey, principalKey, ServerNameKey} {
			if value != "" && matches(key, pattern, value) != globOf(key, pattern).matches(value) {
				t.Errorf("%s: %q and its glob differ for %q", key, pattern, value)
			}
		}
	})
}
