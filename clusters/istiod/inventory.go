package istiod

import (
	"context"
	"errors"
	"fmt"
)

// Inventory lists the objects of one istiod.
type Inventory struct {
	Address string // host:port
	Release string // such as 1.29.6
	Objects []Object
}

// List returns the objects of all istiods. It returns an error if any istiod does not respond.
func (r *Reader) List(ctx context.Context) ([]Inventory, error) {
	all, err := r.allPages(ctx)
	if err != nil {
		return nil, err
	}
	var out []Inventory
	for _, p := range all {
		found := Inventory{Address: p.address}
		if found.Release, err = p.readRelease(ctx); err == nil {
			err = p.eachObject(ctx, func(o Object) { found.Objects = append(found.Objects, o) })
		}
		if err != nil {
			return nil, fmt.Errorf("istiod at %s: %w", p.address, err)
		}
		out = append(out, found)
	}
	return out, nil
}

// allPages returns a client for each istiod's pages. It returns an error if there are no istiods.
func (r *Reader) allPages(ctx context.Context) (all []*pages, err error) {
	addresses, err := r.findAddresses(ctx)
	if err != nil {
		return nil, err
	}
	if len(addresses) == 0 {
		return nil, errors.New("no istiod is specified")
	}
	token, err := r.readToken()
	for _, address := range addresses {
		all = append(all, &pages{r.client, address, token, r.config.Timeout})
	}
	return all, err
}
