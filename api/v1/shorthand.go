package v1

import (
	"encoding/json"
)

// A Shorthand is an object that may be written as a string, such as the client "till" for {name: till}.
type Shorthand interface {
	// ShortField returns the name of the Go field that the string stands for.
	ShortField() string
}

// marshalShort encodes object, or only its name if it has no other fields.
func marshalShort(object any, name string) ([]byte, error) {
	text, err := json.Marshal(object)
	if short, _ := json.Marshal(name); string(text) == `{"name":`+string(short)+`}` { //nolint:errchkjson // A string always encodes.
		return short, nil
	}
	return text, err
}
