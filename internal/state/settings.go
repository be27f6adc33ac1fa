package state

import (
	"github.com/meshwright/meshwright/api/intent"
)

// Settings returns the settings that all nodes share.
func (s *Set) Settings() intent.Settings { return s.settings }

// configure changes the settings. The suffix of default global names can't
// change once an inbound uses it, because services would get other names.
func (tx *txn) configure(s *intent.Settings) error {
	if s == nil {
		return intent.Errorf(intent.Malformed, "settings are missing")
	}
	if err := s.Validate(); err != nil {
		return err
	}
	if s.HostSuffix != tx.base.settings.HostSuffix {
		for in := range tx.base.List(intent.KindInbound, "") {
			if in.Spec.(*intent.InboundSpec).GlobalName == "" {
				return intent.Errorf(intent.Conflict, "the suffix of global names can't change from %q to %q while %s relies on it", tx.base.settings.HostSuffix, s.HostSuffix, in.Path)
			}
		}
	}
	tx.next.settings = *s
	if s.HostSuffix != tx.base.settings.HostSuffix {
		tx.breakHistory()
	}
	return nil
}
