package parse

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/emco"
)

// addEMCO adds a document for emcoctl. It skips documents that Meshwright does not support.
func (d *parser) addEMCO(place Place, fields map[string]any) error {
	resource, err := emco.ParseResource(fields)
	switch {
	case err != nil:
		return err
	case resource.SkipReason != "":
		d.Skipped = append(d.Skipped, Skipped{
			Place:         place,
			Subject:       resource.Subject,
			Reason:        resource.SkipReason,
			qualifiedName: resource.QualifiedName,
			path:          resource.Path,
		})
		return nil
	case resource.URL == "":
		return nil
	}
	if err := d.checkSize(resource.Body); err != nil {
		return err
	}

	item := Item{Path: resource.Path, Place: place, IsPart: resource.IsPart, IfAbsent: resource.IfAbsent}
	if write, err := emco.Decode(resource.Method, resource.URL, resource.Body); err != nil {
		rejection := problem.From(err)
		item.Violations = place.Locate(rejection.Detail, rejection.Errors)
	} else {
		item.EMCO = write
		item.Object = write.Object
	}
	d.addItem(item)
	return nil
}

// skipBelow skips the descendants of skipped services.
func (d *parser) skipBelow() {
	isSkipped := map[intent.Path]bool{}
	for _, s := range d.Skipped {
		isSkipped[s.path] = s.path != ""
	}
	d.Items = slices.DeleteFunc(d.Items, func(o Item) bool {
		service := o.Path.Service()
		if isSkipped[service] {
			d.Skipped = append(d.Skipped, Skipped{
				Place:         o.Place,
				Subject:       document.Name(o.Path),
				Reason:        service.Name() + " is also skipped",
				qualifiedName: document.QualifiedName(o.Path),
			})
		}
		return isSkipped[service]
	})
}
