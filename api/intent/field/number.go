package field

import (
	"fmt"
	"time"
)

// CheckPort checks that p is a port number from 1 to 65535.
func CheckPort(p int) string { return CheckRange(p, 1, 65535) }

// CheckRange checks that n is from least to most, inclusive.
func CheckRange(n, least, most int) string {
	if n < least || n > most {
		return fmt.Sprintf("must be from %d to %d, but is %d", least, most, n)
	}
	return ""
}

// CheckPercent checks that p is from 0 to 100, inclusive.
func CheckPercent(p float64) string {
	if !(p >= 0 && p <= 100) { // this form also rejects NaN
		return fmt.Sprintf("must be from 0 to 100, but is %v", p)
	}
	return ""
}

// CheckDuration checks that s is a Go duration, such as 1.5s, from 1ms to 24h in whole milliseconds. An empty s
// is valid.
func CheckDuration(s string) string {
	if s == "" {
		return ""
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return fmt.Sprintf("%q is not a duration such as 1.5s or 2m", Clip(s))
	}
	if d < time.Millisecond || d > 24*time.Hour || d%time.Millisecond != 0 {
		return fmt.Sprintf("must be from 1ms to 24h in whole milliseconds, but is %s", d)
	}
	return ""
}
