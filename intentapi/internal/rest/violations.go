package rest

import (
	"errors"
	"strconv"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
)

// LocateViolations makes a rejection's field pointers refer to the request body. For a violation in an object
// other than p, the message names that object.
func LocateViolations(err error, p intent.Path) error {
	var rejection *intent.Error
	if !errors.As(err, &rejection) || rejection.Path == "" || rejection.Path == p {
		return err
	}
	located := *rejection
	located.Violations = DescribeViolations(rejection, "")
	return &located
}

// DescribeViolations attributes the violations in an object that the request did not write to the request field
// place. Each message names the object.
func DescribeViolations(rejection *intent.Error, place string) []field.Violation {
	var out []field.Violation
	for _, v := range rejection.Violations {
		out = append(out, field.Violation{Field: place, Message: document.Name(rejection.Path) + "#" + v.Field + ": " + v.Message})
	}
	return out
}

// LocateOperation makes a transaction's rejection name the rejected object and point to its operation.
func LocateOperation(err error, ops []intent.Op) error {
	var rejection *intent.Error
	// without a path, the rejection applies to the whole transaction
	if !errors.As(err, &rejection) || rejection.Path == "" || rejection.Op >= len(ops) {
		return err
	}
	op := ops[rejection.Op]
	for i := range ops { // a rejection from Istio's validation has only a path
		if ops[i].Path == rejection.Path {
			if op.Path != rejection.Path {
				op = ops[i]
				rejection.Op = i
			}
			break
		}
	}
	at := "/operations/" + strconv.Itoa(rejection.Op)
	located := *rejection
	located.Detail = document.Name(op.Path) + ": " + rejection.Detail
	located.Violations = nil
	switch {
	case rejection.Path != "" && rejection.Path != op.Path:
		located.Violations = DescribeViolations(rejection, at)
	default:
		for _, v := range rejection.Violations {
			located.Violations = append(located.Violations, field.Violation{Field: at + "/body" + v.Field, Message: v.Message})
		}
	}
	if len(located.Violations) == 0 {
		place := at + "/path"
		if rejection.Kind == intent.Precondition {
			place = at + "/ifMatch"
			if op.IfNoneMatch {
				place = at + "/ifNoneMatch"
			}
		}
		located.Violations = []field.Violation{{Field: place, Message: rejection.Detail}}
	}
	return &located
}

// InMember returns err with its field pointers prefixed by name.
func InMember(name string, err error) error {
	p := *problem.From(err)
	for i, v := range p.Errors {
		p.Errors[i].Field = name + v.Field
	}
	return &p
}

// NotFound returns the error for an object that does not exist.
func NotFound(p intent.Path) error {
	return intent.Errorf(intent.NotFound, "%s does not exist", document.Name(p))
}
