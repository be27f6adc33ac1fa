package cli

import (
	"net"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// SplitPort parses a flag's addresses, which have the form HOST or HOST:PORT. All stated ports must be equal. port is 0
// if no address states one.
func SplitPort(flag string, addresses []string) (hosts []string, port int, _ error) {
	for _, address := range addresses {
		if strings.Contains(address, "/") {
			return nil, 0, Usagef("%s: %q must be HOST or HOST:PORT, and not a URL", flag, address)
		}
		host, text, err := net.SplitHostPort(address)
		if err != nil {
			host = address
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
		if fault := field.CheckHostOrIP(host); fault != "" {
			return nil, 0, Usagef("%s: %s", flag, fault)
		}
		hosts = append(hosts, host)
	}
	return hosts, port, nil
}
