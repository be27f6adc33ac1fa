package dnsupdate

import (
	"context"
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// Report is one node's status for a set of names. Only the leader's report is meaningful.
type Report struct {
	IsLeader bool                        `json:"isLeader,omitempty"`
	Names    map[string]response.DNSName `json:"names,omitempty"`
}

// Report returns this node's status for names.
func (u *Updater) Report(names []string) Report {
	r := Report{IsLeader: u.config.Store.IsLeader(), Names: map[string]response.DNSName{}}
	zones := u.currentZones()
	for _, name := range names {
		z := zoneOf(zones, name)
		if z == nil {
			if zones != nil || len(u.config.Settings.Zones) == 0 {
				r.Names[name] = response.DNSName{Name: name, State: response.DNSFailed, Message: "the leader's DNS settings have no zone for this name: add a zone to the --dns-config file"}
			}
			continue
		}
		if status, ok := z.status(name); ok {
			r.Names[name] = status
		}
	}
	return r
}

// Status returns the state of each of names that the hub publishes itself, in order. It queries the leader.
func (u *Updater) Status(ctx context.Context, st *state.State, names []string) []response.DNSName {
	var out []response.DNSName
	notes := map[string]string{}
	for _, name := range names {
		records, omitted := recordsOf(st, name)
		if len(records) == 0 {
			continue // no cluster uses the rfc2136 provider, or the cluster's problems explain why there are no records
		}
		out = append(out, response.DNSName{Name: name, Records: records, State: response.DNSPending})
		if len(omitted) > 0 {
			notes[name] = fmt.Sprintf("the gateways at %s are omitted: a DNS name can have either IP addresses or a single CNAME",
				strings.Join(omitted, ", "))
		}
	}
	if len(out) == 0 {
		return out
	}
	leader := u.askLeader(ctx, out)
	for i := range out {
		s := &out[i]
		known, ok := leader.Names[s.Name]
		switch {
		case !leader.IsLeader:
			s.Message = "the store's leader is not responding: try again"
		case ok && (known.State == response.DNSFailed || equalRecords(known.Records, s.Records)):
			s.State = known.State
			s.Message = known.Message
			s.Since = known.Since
		}
		if s.Message == "" {
			s.Message = notes[s.Name]
		}
	}
	return out
}

func (u *Updater) askLeader(ctx context.Context, of []response.DNSName) Report {
	names := make([]string, len(of))
	for i, s := range of {
		names[i] = s.Name
	}
	if own := u.Report(names); own.IsLeader || u.config.AskMembers == nil {
		return own
	}
	for _, report := range u.config.AskMembers(ctx, names) {
		if report.IsLeader {
			return report
		}
	}
	return Report{}
}
