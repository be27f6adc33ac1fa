package cli

import (
	"net"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// SplitPort parses a flag's addresses, which have the form HOST or HOST:PORT. All stated ports must be equal. port is 0
// if no address states one.
func SplitPort(flag string, addresses []string, checkHost func(string) string) (hosts []string, port int, _ error) {
	for _, address := range addresses {
		if strings.Contains(address, "/") {
			return nil, 0, Usagef("%s: %q must be HOST or HOST:PORT, and not a URL", flag, address)
		}
		if err := CheckBrackets(flag, address); err != nil {
			return nil, 0, err
		}
		host, text, err := net.SplitHostPort(address)
		if err != nil {
			host = address
			if inner, _, err := net.SplitHostPort(address + ":"); err == nil { // removes the brackets
				host = inner
			}
		} else {
			stated, _ := strconv.Atoi(text)
			if field.CheckPort(stated) != "" {
				return nil, 0, Usagef("%s: the port of %q must be a number from 1 to 65535", flag, address)
			}
			if port != 0 && stated != port {
				return nil, 0, Usagef("%s: all addresses must have the same port, but there are %d and %d", flag, port, stated)
			}
			port = stated
		}

		if host == "" {
			return nil, 0, Usagef("%s: %q has no host: if it comes from a shell variable, check that the variable is set", flag, address)
		}
		if fault := checkHost(host); fault != "" {
			return nil, 0, Usagef("%s: %s", flag, fault)
		}
		hosts = append(hosts, host)
	}
	return hosts, port, nil
}

// CheckBrackets returns a usage error if address is an IPv6 address without brackets, whose last group may be meant as a port.
func CheckBrackets(flag, address string) error {
	if strings.Count(address, ":") < 2 || strings.ContainsAny(address, "[/") {
		return nil
	}
	return Usagef("%s: the IPv6 address in %q needs brackets, as in [2001:db8::1]:443", flag, address)
}
