package rules

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Authorize rejects a command whose author lacks a required role.
func Authorize(s *state.State, c Command) error {
	if c.Authorization == nil {
		return nil
	}
	for _, q := range c.Authorization.Required {
		if !s.HasRole(c.By, c.Authorization.Groups, q) {
			return intent.MissingRole(c.By, q)
		}
	}
	return nil
}
