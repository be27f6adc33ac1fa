package field

import (
	"fmt"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"unicode"
)

// CheckHost checks that s is a host name. It rejects wildcards and IP addresses.
func CheckHost(s string) string {
	if msg := CheckDNSName(s); msg != "" {
		return msg
	}
	if _, err := netip.ParseAddr(s); err == nil {
		return fmt.Sprintf("%s is an IP address, not a host name", s)
	}
	// No top-level domain is a number, so 300.1.1.1 is a mistyped address.
	if last := s[strings.LastIndexByte(s, '.')+1:]; strings.Trim(last, "0123456789") == "" {
		return fmt.Sprintf("%q is not a host name: its last part is a number", s)
	}
	return ""
}

// CheckFullHost checks that s is a host name with at least two labels. A single label would resolve to a name
// inside the cluster.
func CheckFullHost(s string) string {
	if msg := CheckHost(s); msg != "" {
		return msg
	}
	if !strings.Contains(s, ".") {
		return fmt.Sprintf("%q must be a fully qualified host name: a name without dots resolves inside the cluster", s)
	}
	return ""
}

// CheckDialedHost is like [CheckHostOrIP], but also accepts an absolute name, which ends with a dot (RFC 1034, section 3.1).
func CheckDialedHost(s string) string {
	if CheckHost(strings.TrimSuffix(s, ".")) == "" {
		return ""
	}
	return CheckHostOrIP(s)
}

// CheckHostOrIP checks a host name or an IP address.
func CheckHostOrIP(s string) string {
	if addr, err := netip.ParseAddr(s); err == nil {
		if addr.Zone() != "" {
			return fmt.Sprintf("%q has an IPv6 zone, which is meaningful on only one host: use an address without a zone", s)
		}
		return ""
	}
	if CheckHost(s) != "" {
		return fmt.Sprintf("%q is neither an IP address nor a host name", Clip(s))
	}
	return ""
}

// CheckAuthority checks a host or IP address with an optional port.
func CheckAuthority(s string) string {
	host, port, found := strings.Cut(s, ":")
	if !found {
		return CheckHostOrIP(s)
	}
	if n, err := strconv.Atoi(port); err != nil || CheckPort(n) != "" {
		return fmt.Sprintf("%q must be a host, or a host and port such as shop.example:8443", Clip(s))
	}
	return CheckHostOrIP(host)
}

// CheckHTTPURL checks that s is an absolute http or https URL.
func CheckHTTPURL(s string) string {
	u, err := url.Parse(s)
	isHTTP := err == nil && (u.Scheme == "https" || u.Scheme == "http")
	if !isHTTP || u.Host == "" {
		return fmt.Sprintf("%q is not an http or https URL", Clip(s))
	}
	return ""
}

// CheckPath checks that s is a URL path that a proxy can match or rewrite.
func CheckPath(s string) string {
	if !strings.HasPrefix(s, "/") || strings.ContainsAny(s, "?# ") {
		return fmt.Sprintf("%q must be a path that starts with / and has no spaces, query or fragment", Clip(s))
	}
	return ""
}

// NormalizeAuthority reduces host, host:port or [v6]:port to a lowercase host name or a bare IP address.
// Connections and cluster records may use any of these forms. Other input is returned almost unchanged, so that
// validation can reject it.
func NormalizeAuthority(s string) string {
	host := trimHost(strings.ToLower(s))
	if rest, ok := strings.CutPrefix(host, "["); ok {
		inside, _, _ := strings.Cut(rest, "]")
		if addr, err := netip.ParseAddr(inside); err == nil {
			return plainAddr(addr)
		}
		return host
	}
	if name, port, ok := strings.Cut(host, ":"); ok && strings.Trim(port, "0123456789") == "" {
		host = trimHost(name)
	}
	if addr, err := netip.ParseAddr(host); err == nil {
		return plainAddr(addr)
	}
	return host
}

// trimHost removes surrounding whitespace and the trailing root dot from a host name.
func trimHost(s string) string {
	return strings.TrimRightFunc(strings.TrimSpace(s), func(r rune) bool { return r == '.' || unicode.IsSpace(r) })
}

func plainAddr(addr netip.Addr) string { return addr.Unmap().WithZone("").String() }

// CheckCIDR checks that s is an address range without host bits, such as 10.1.0.0/16.
func CheckCIDR(s string) string {
	prefix, err := netip.ParsePrefix(s)
	switch {
	case err != nil:
		return fmt.Sprintf("%q is not a CIDR such as 10.1.0.0/16", Clip(s))
	case prefix.Masked() != prefix:
		return fmt.Sprintf("%s has host bits set: write %s", s, prefix.Masked())
	}
	return ""
}
