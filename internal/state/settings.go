package state

import (
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

// Settings returns the settings that all nodes share.
func (s *State) Settings() intent.Settings {
	track(s.reads, settingsSpace, "")
	return s.settings
}

// Configure returns the outcome that changes the settings, or an [intent.Error]. The suffix of default global names
// can't change while it is in use, because the index and the addresses contain these names.
func (s *State) Configure(settings intent.Settings, at time.Time) (*Outcome, error) {
	if err := settings.Validate(); err != nil {
		return nil, err
	}
	if settings == s.settings {
		return &Outcome{}, nil
	}
	if user := s.findSuffixUser(); user != "" && settings.HostSuffix != s.settings.HostSuffix {
		return nil, intent.Errorf(intent.Conflict, "the suffix of global names can't change from %q to %q while %s relies on it",
			s.settings.HostSuffix, settings.HostSuffix, document.Mention(user))
	}

	o := &Outcome{Writes: Keys{wildcardKey}, Revision: s.revision + 1, At: NormalizeTime(at), Settings: &settings}
	if settings.HostSuffix != s.settings.HostSuffix {
		o.Precondition = Precondition{s.recent.sequence, Keys{wildcardKey}}
	}
	return o, nil
}

// findSuffixUser returns a service or a rollout that may contain a default global name, or "".
func (s *State) findSuffixUser() intent.Path {
	for in := range s.List(intent.KindService, "") {
		if in.ServiceSpec().GlobalName == "" {
			return in.Path
		}
	}
	if active := s.ActiveRollouts(); len(active) > 0 {
		return active[0].Path
	}
	return ""
}

func (tx *Txn) applySettings(settings intent.Settings) {
	if settings.HostSuffix != tx.next.settings.HostSuffix {
		tx.breakHistory()
	}
	tx.next.settings = settings
}
