package field

import (
	"fmt"
	"time"
)

// CheckPort checks the number of a port.
func CheckPort(p int) string { return CheckRange(p, 1, 65535) }

// CheckRange requires that a number is within a range.
func CheckRange(n, least, most int) string {
	if n < least || n > most {
		return fmt.Sprintf("must be from %d to %d, is %d", least, most, n)
	}
	return ""
}

// CheckPercent requires that a number is from 0 to 100.
func CheckPercent(p float64) string {
	if !(p >= 0 && p <= 100) { // this form also refuses NaN
		return fmt.Sprintf("must be from 0 to 100, is %v", p)
	}
	return ""
}

// CheckDuration checks a duration such as 1.5s. None is legal.
func CheckDuration(s string) string {
	if s == "" {
		return ""
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return fmt.Sprintf("%q is not a duration such as 1.5s or 2m", Clip(s))
	}
	if d < time.Millisecond || d > 24*time.Hour || d%time.Millisecond != 0 {
		return fmt.Sprintf("must be from 1ms to 24h in whole milliseconds, is %s", d)
	}
	return ""
}
