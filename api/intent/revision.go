package intent

import (
	"strconv"
)

// Revision counts the transactions that changed a store. An empty store is at
// revision 0.
type Revision uint64

// String returns the revision in decimal, as it appears in resourceVersion and ETag.
func (r Revision) String() string { return strconv.FormatUint(uint64(r), 10) }
