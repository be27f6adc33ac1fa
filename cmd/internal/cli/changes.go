package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/intent"
)

// Change is what a command did to one object.
type Change struct {
	Path   intent.Path `json:"path"`
	Effect string      `json:"effect"`
}

// PartialEffect says what happens if one of several transactions fails.
const PartialEffect = "Each is applied whole or not at all. If one fails, those before it stay applied."

// ExplainTransactions tells the user when objects need several transactions, and what
// follows from it.
func ExplainTransactions(stderr io.Writer, objects, transactions int, consequence string) {
	if transactions > 1 {
		fmt.Fprintf(stderr, "The %d objects need %d transactions. %s\n", objects, transactions, consequence)
	}
}

var effectNames = map[intent.Effect]string{
	intent.Created:   "created",
	intent.Replaced:  "updated",
	intent.Unchanged: "unchanged",
	intent.Deleted:   "deleted",
}

// EffectName is how the command line names an effect.
func EffectName(e intent.Effect) string { return effectNames[e] }

// ChangeReport prints what a command did: a line for each object as soon as it is
// done, or for YAML and JSON one list at the end.
type ChangeReport struct {
	Out    io.Writer
	Stderr io.Writer // for warnings
	Format Format

	changes []Change
}

// Add reports changes.
func (r *ChangeReport) Add(changes ...Change) {
	r.changes = append(r.changes, changes...)
	if r.Format == FormatTable {
		for _, c := range changes {
			fmt.Fprintf(r.Out, "%-9s %s\n", c.Effect, c.Path)
		}
	}
}

// Apply sends a transaction and reports what it did.
func (r *ChangeReport) Apply(ctx context.Context, c *client.Client, t *client.Transaction) error {
	answer, err := c.Apply(ctx, t)
	if err != nil {
		return err
	}
	return r.AddAnswer(answer)
}

// AddAnswer reports the server's answer to a write: the results of a transaction, or a rollout. If it
// is neither, it reports the given changes.
func (r *ChangeReport) AddAnswer(body []byte, otherwise ...Change) error {
	var answer struct {
		Results  []client.Result `json:"results"`
		Rollout  string          `json:"name"`
		Warnings []string        `json:"warnings"`
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		return fmt.Errorf("read the answer to the write: %w", err)
	}
	switch {
	case answer.Rollout != "":
		r.Add(Change{intent.Path("/v2/rollouts/" + answer.Rollout), "started"})
	case answer.Results == nil:
		r.Add(otherwise...)
	}
	for _, result := range mergeResults(answer.Results) {
		r.Add(Change{result.Path, EffectName(result.Effect)})
	}
	PrintWarnings(r.Stderr, answer.Warnings)
	return nil
}

// mergeResults returns one result for each object, in the order of the first operations on
// them. Several operations of a transaction may write parts of one object.
func mergeResults(results []client.Result) []client.Result {
	var out []client.Result
	for _, result := range results {
		i := slices.IndexFunc(out, func(r client.Result) bool { return r.Path == result.Path })
		switch {
		case i < 0:
			out = append(out, result)
		case out[i].Effect == intent.Unchanged, result.Effect == intent.Deleted:
			out[i].Effect = result.Effect
		}
	}
	return out
}

// Finish prints the list, also after a failure, and returns err or why it could
// not print.
func (r *ChangeReport) Finish(err error) error {
	if r.Format == FormatTable {
		return err
	}
	if r.changes == nil {
		r.changes = []Change{}
	}
	return errors.Join(err, PrintValue(r.Out, r.Format, r.changes, nil))
}
