package client

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
)

// The most that one transaction takes.
const (
	maxOperations = intent.MaxOps
	maxBodyBytes  = 1 << 20
)

// Operation is one change of a transaction, as POST /v2/transactions takes it.
type Operation struct {
	Method  intent.Method   `json:"method"`
	Path    string          `json:"path"`
	Body    json.RawMessage `json:"body,omitempty"`
	Cascade bool            `json:"cascade,omitempty"`
	Prune   bool            `json:"prune,omitempty"`   // the DELETE follows from a missing document
	IfMatch string          `json:"ifMatch,omitempty"` // the ETag that the object must have
	State   json.RawMessage `json:"state,omitempty"`   // of an object from an export

	// Children lists the objects that stay below a service or client, by their paths from there. The
	// others are deleted, unless it is nil.
	Children []string `json:"children,omitzero"`

	Locate Locator `json:"-"` // finds the body's fields in the user's files; nil: it is in none
}

// Transaction is a list of operations that the server applies all or not at all.
type Transaction struct {
	Rollout string // the strategy in JSON, if clusters get the change in waves
	Confirm string // as in WriteOptions

	operations []Operation
	encoded    bytes.Buffer // the operations as JSON, separated by commas
}

const transactionHead, transactionTail = `{"operations":[`, `]}`

// Transactions distributes operations, in their order, over as few transactions
// as the server's limits allow. An operation that is too large by itself gets a
// transaction of its own, for the server to refuse. An operation with Children stays
// together with those below it that follow directly, if they fit into one transaction.
func Transactions(ops []Operation) []*Transaction {
	var out []*Transaction
	var last *Transaction
	texts := make([][]byte, len(ops))
	for i, op := range ops {
		var err error
		if texts[i], err = json.Marshal(op); err != nil {
			panic("encode an operation whose body is JSON: " + err.Error())
		}
	}
	for i, op := range ops {
		text, count, size := texts[i], 1, len(",")+len(texts[i])
		for ; op.Children != nil && i+count < len(ops) && strings.HasPrefix(ops[i+count].Path, op.Path+"/"); count++ {
			size += len(",") + len(texts[i+count])
		}
		room := maxBodyBytes - len(transactionHead) - len(transactionTail) - size
		if last == nil || len(last.operations)+count > maxOperations || last.encoded.Len() > room {
			last = &Transaction{}
			out = append(out, last)
		} else {
			last.encoded.WriteByte(',')
		}
		last.operations = append(last.operations, op)
		last.encoded.Write(text)
	}
	return out
}

// Len is the number of operations.
func (t *Transaction) Len() int { return len(t.operations) }

// Body is the transaction as the body of a request.
func (t *Transaction) Body() []byte {
	return []byte(transactionHead + t.encoded.String() + transactionTail)
}

// Problem returns a rejection of the transaction as an error that names places in the user's files.
func (t *Transaction) Problem(p *problem.Problem) *Problem {
	return &Problem{Problem: *p, locate: t.locate}
}

// locate is the transaction's [Locator]: it finds /operations/3/body/spec/port in
// the document of the fourth operation, where it is /spec/port.
func (t *Transaction) locate(field string) (place, name string) {
	rest, ok := strings.CutPrefix(field, "/operations/")
	if !ok {
		return locateNowhere(field)
	}
	index, rest, _ := strings.Cut(rest, "/")
	i, err := strconv.Atoi(index)
	if err != nil || i < 0 || i >= len(t.operations) {
		return locateNowhere(field)
	}
	op := t.operations[i]
	name, inBody := strings.CutPrefix("/"+rest, "/body")
	if !inBody { // about the operation: path, method, ifMatch
		name = ""
	}
	if op.Locate == nil {
		return op.Path, name
	}
	return op.Locate(name)
}
