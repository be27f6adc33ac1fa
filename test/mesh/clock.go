package mesh

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/meshwright/meshwright/test/meshwright"
)

// withClock returns the path of a Go program that runs on the cluster's clock.
func (c *Cluster) withClock(t testing.TB, program string) string {
	t.Helper()
	if c.ClockOffset == 0 {
		return program
	}
	shifted := filepath.Join(c.Dir, filepath.Base(program))
	if _, err := os.Stat(shifted); err == nil {
		return shifted
	}
	return meshwright.ShiftClock(t, program, c.Dir, c.ClockOffset)
}

// shiftedTime replaces the C function that Envoy calls when it checks a certificate. With libfaketime, Envoy hangs at startup.
const shiftedTime = `#include <time.h>
time_t time(time_t *out) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  now.tv_sec += OFFSET;
  if (out) *out = now.tv_sec;
  return now.tv_sec;
}
`

// pilotAgent returns the command that runs pilot-agent and its Envoy on the cluster's clock.
func (p *Pod) pilotAgent(t testing.TB) string {
	t.Helper()
	c := p.Cluster
	if c.ClockOffset == 0 {
		return "pilot-agent"
	}
	p.writeFile(t, "time.c", shiftedTime)
	p.Run(t, fmt.Sprintf("cc -shared -fPIC -DOFFSET=%.0f -o time.so time.c", c.ClockOffset.Seconds()))
	return "env LD_PRELOAD=" + p.Dir + "/time.so " + c.withClock(t, runDir+"/bin/pilot-agent")
}
