package cli

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestShowWaiting(t *testing.T) {
	for duration, want := range map[time.Duration]string{
		time.Second:     "",
		5 * time.Second: "\rWaiting for the hub (2s)\rWaiting for the hub (4s)\r                        \r",
	} {
		synctest.Test(t, func(t *testing.T) {
			var terminal strings.Builder
			finish := showWaiting(&terminal)
			<-time.After(duration) // fake time
			finish()
			if got := terminal.String(); got != want {
				t.Errorf("a wait of %s printed %q, want %q", duration, got, want)
			}
		})
	}
}
