package facts

import (
	"context"
	"crypto/x509"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Probes of other clusters may use a metered link, where a handshake costs 15 times as much as a connection.
// They therefore only connect, except after a change or a failure, and once per [intent.HandshakeInterval] in total.
const (
	localInterval   = time.Minute
	remoteInterval  = 3 * time.Minute  // with the retries, this must stay within [intent.MaxProbeAge]
	hurriedInterval = 30 * time.Second // replaces remoteInterval while proxies fail to connect
	firstRetry      = 3 * time.Second

	failureThreshold = 3 // consecutive failures before the result changes
	maxRunningProbes = 8
)

// A prober schedules the probes, and keeps their results. It starts probes and collects their results only
// during update, so it needs no lock.
type prober struct {
	run     func(context.Context, handshake) (intent.ProbeResult, error)
	probes  map[probeKey]*probe
	running int
	results chan probeAttempt // has room for all running probes
}

// A probeKey identifies a probe. If any part changes, the earlier result no longer applies.
type probeKey struct {
	cluster, address, trustDomain string
	port                          intent.PortRef // only for the cluster's own gateway
}

func (k probeKey) isRemote() bool { return k.cluster != "" }

// A plannedProbe is a probe that the watchlist calls for, with the ports that it tries in rotation.
type plannedProbe struct {
	probeKey
	ports []intent.PortRef
}

type probe struct {
	facts                  intent.ProbeFacts // its Result is "" until it is known
	failures, handshakes   int
	isRunning              bool
	triedAt, dueAt         time.Time
	verifiedAt, firstError time.Time
}

type probeAttempt struct {
	probe  *probe
	result intent.ProbeResult
	err    error
}

func newProber() *prober {
	return &prober{
		run:    func(ctx context.Context, h handshake) (intent.ProbeResult, error) { return h.run(ctx, probeTimeout) },
		probes: map[probeKey]*probe{}, results: make(chan probeAttempt, maxRunningProbes),
	}
}

// probeConditions are the circumstances of one update.
type probeConditions struct {
	now       time.Time
	roots     func() *x509.CertPool
	isOnline  bool // the hub has confirmed the watchlist on the current connection
	isHurried bool // proxies are failing to connect
}

// update collects the finished probes, starts the probes that are due, and returns the known results.
func (r *prober) update(ctx context.Context, planned []plannedProbe, c probeConditions) (out []intent.ProbeFacts) {
	for len(r.results) > 0 {
		a := <-r.results
		a.probe.record(a.result, a.err, c.now)
		r.running--
	}

	isPlanned := map[probeKey]bool{}
	remote := 0
	for _, want := range planned {
		isPlanned[want.probeKey] = true
		if want.isRemote() {
			remote++
		}
	}
	maps.DeleteFunc(r.probes, func(key probeKey, p *probe) bool {
		// If the cluster's link is down, nobody reads the result, and the failure is over when the link returns.
		failedOffline := key.isRemote() && !c.isOnline && p.failures > 0
		return !isPlanned[key] || failedOffline
	})

	for _, want := range planned {
		p := r.probes[want.probeKey]
		if p == nil {
			p = newProbe(want.probeKey)
			r.probes[want.probeKey] = p
		}
		mayBeReachable := c.isOnline || !want.isRemote()
		if mayBeReachable && r.running < maxRunningProbes && p.isDue(want, c) {
			r.start(ctx, p, p.next(want, time.Duration(remote)*intent.HandshakeInterval, c))
		}
		if p.facts.Result != "" {
			out = append(out, p.facts)
		}
	}
	return out
}

func (r *prober) start(ctx context.Context, p *probe, h handshake) {
	r.running++
	p.isRunning = true
	go func() {
		result, err := r.run(ctx, h)
		r.results <- probeAttempt{p, result, err}
	}()
}

func newProbe(key probeKey) *probe {
	if key.isRemote() {
		return &probe{facts: intent.ProbeFacts{Cluster: key.cluster, Address: key.address}}
	}
	return &probe{facts: intent.ProbeFacts{Port: key.port}}
}

func (p *probe) isDue(want plannedProbe, c probeConditions) bool {
	if p.isRunning {
		return false
	}
	hasFirstPort := p.facts.Result == intent.ProbeConnected && p.failures == 0 && len(want.ports) > 0
	isHurried := c.isHurried && p.failures == 0 && c.now.Sub(p.triedAt) >= hurriedInterval
	return !c.now.Before(p.dueAt) || hasFirstPort || isHurried
}

// next returns the probe's next attempt. A verified remote gateway needs a handshake only once per period.
func (p *probe) next(want plannedProbe, period time.Duration, c probeConditions) handshake {
	h := handshake{address: want.address, trustDomain: want.trustDomain, roots: c.roots()}
	hasRecentHandshake := !p.verifiedAt.IsZero() && c.now.Sub(p.verifiedAt) < period
	isVerified := want.isRemote() && p.failures == 0 && hasRecentHandshake
	if len(want.ports) > 0 && !isVerified {
		h.port = want.ports[p.handshakes%len(want.ports)]
		p.handshakes++
	}
	if len(want.ports) == 0 {
		p.verifiedAt = time.Time{}
	}
	return h
}

// record updates the result after an attempt, and schedules the next attempt.
func (p *probe) record(result intent.ProbeResult, err error, now time.Time) {
	interval := localInterval
	if p.facts.Cluster != "" {
		interval = remoteInterval
	}

	if result.IsSuccess() {
		if result == intent.ProbeVerified {
			p.verifiedAt = now
		} else if !p.verifiedAt.IsZero() {
			result = intent.ProbeVerified // the connection confirms the last handshake
		}
		p.failures = 0
		p.facts.Result = result
		p.facts.Message = ""
		p.facts.FailingSince = time.Time{}
	} else {
		p.failures++
		if p.failures == 1 {
			p.firstError = now
		}
		if p.failures >= failureThreshold && p.facts.Result != result { // the text of an error may differ each time
			p.facts.Result = result
			p.facts.Message = errorText(err)
			p.facts.FailingSince = p.firstError.UTC().Truncate(time.Second)
		}
		if result == intent.ProbeNoConnection || result == intent.ProbeReset {
			interval = localInterval // the attempt costs little
		}
		interval = min(interval, firstRetry<<min(p.failures-1, 10))
	}

	p.isRunning = false
	p.triedAt = now
	p.dueAt = now.Add(interval - rand.N(interval/5)) //nolint:gosec // jitter
}

// planProbes returns the probes for the gateways in a watchlist, those of other clusters first.
func (c *cluster) planProbes(gateways []intent.ProbeTarget) []plannedProbe {
	var remote, local []plannedProbe
	for _, g := range gateways {
		if g.Cluster != "" {
			remote = append(remote, plannedProbe{probeKey{cluster: g.Cluster, address: g.Address, trustDomain: g.TrustDomain}, g.Ports})
			continue
		}
		address := c.gatewayAddress(g.Service)
		for _, port := range g.Ports {
			hasProbe := slices.ContainsFunc(local, func(p plannedProbe) bool {
				return p.port.Namespace == port.Namespace && p.port.Service == port.Service
			})
			if n := c.namespaces[port.Namespace]; address != "" && !hasProbe && n != nil && n.canProbe(port) {
				local = append(local, plannedProbe{
					probeKey{address: address, trustDomain: g.TrustDomain, port: port},
					[]intent.PortRef{port},
				})
			}
		}
	}
	all := append(remote, local...)
	return all[:min(len(all), intent.MaxFactValues)]
}

// gatewayAddress returns the address of a gateway's Service inside the cluster, or "" if it has none.
func (c *cluster) gatewayAddress(gateway intent.PortRef) string {
	n := c.namespaces[gateway.Namespace]
	if n == nil || n.services[gateway.Service] == nil {
		return ""
	}
	spec := n.services[gateway.Service].Spec
	for _, port := range []int{gateway.Port, plan.DefaultTLSPort} { // the port in the cluster record may be forwarded
		if net.ParseIP(spec.ClusterIP) != nil && slices.ContainsFunc(spec.Ports, func(p servicePort) bool { return p.Port == port }) {
			return net.JoinHostPort(spec.ClusterIP, strconv.Itoa(port))
		}
	}
	return ""
}

// canProbe reports whether a ready pod would answer a handshake for a port, and the handshake would end in its
// sidecar. The sidecar has one listener for each pod port, so no other Service may declare that port as TCP.
func (n *namespace) canProbe(ref intent.PortRef) bool {
	s := n.services[ref.Service]
	if s == nil || len(s.Spec.Selector) == 0 {
		return false
	}
	i := slices.IndexFunc(s.Spec.Ports, func(p servicePort) bool { return p.Port == ref.Port && p.Protocol == "TCP" })
	if i < 0 {
		return false
	}

	hasReadyPod := false
	for _, p := range n.selectPods(newSelector(s.Spec.Selector)) {
		target := p.portNumber(s.Spec.Ports[i].TargetPort)
		endsInSidecar := p.facts.DataPlane == v1.Sidecar && !p.isProxyless && !p.bypassesProxy(target)
		if !endsInSidecar || !n.isHTTPPort(p, target) {
			return false
		}
		hasReadyPod = hasReadyPod || p.isReady
	}
	return hasReadyPod
}

// isHTTPPort reports whether every Service that leads to a port of a pod declares an HTTP protocol for it.
func (n *namespace) isHTTPPort(p *pod, target int) bool {
	for _, s := range n.services {
		for _, port := range s.Spec.Ports {
			leadsToTarget := port.Protocol == "TCP" && p.portNumber(port.TargetPort) == target
			isOther := leadsToTarget && !PortProtocol(port.Name, port.AppProtocol).IsHTTP()
			if isOther && len(s.Spec.Selector) > 0 && newSelector(s.Spec.Selector).selects(p) {
				return false
			}
		}
	}
	return true
}
