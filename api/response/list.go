package response

// List is the response to a request for several items. It is an object, so that it can gain other fields.
type List[T any] struct {
	Items []T `json:"items"`
}

// ListOf returns a list whose items are never encoded as null.
func ListOf[T any](items []T) List[T] {
	if items == nil {
		items = []T{}
	}
	return List[T]{items}
}
