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

// List returns the objects of all istiods. It returns an error if one of them does not answer.
func (r *Reader) List(ctx context.Context) ([]Inventory, error) {
	addresses, err := r.findAddresses(ctx)
	if err != nil {
		return nil, err
	}
	if len(addresses) == 0 {
		return nil, errors.New("no istiod is named")
	}
	token, err := r.readToken()
	if err != nil {
		return nil, err
	}
	var out []Inventory
	for _, address := range addresses {
		p, found := &pages{r.client, address, token, r.config.Timeout}, Inventory{Address: address}
		if found.Release, err = p.readRelease(ctx); err == nil {
			err = p.eachObject(ctx, func(o Object) { found.Objects = append(found.Objects, o) })
		}
		if err != nil {
			return nil, fmt.Errorf("istiod at %s: %w", address, err)
		}
		out = append(out, found)
	}
	return out, nil
}
