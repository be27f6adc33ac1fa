package client

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
)

func TestTransactions(t *testing.T) {
	small := Operation{Method: intent.Put, Path: "/x", Body: json.RawMessage(`{}`)}
	large := Operation{Method: intent.Put, Path: "/x", Body: json.RawMessage(`"` + strings.Repeat("x", 600<<10) + `"`)}
	for name, c := range map[string]struct {
		ops  []Operation
		want []int // operations of each transaction
	}{
		"none":         {nil, nil},
		"one":          {[]Operation{small}, []int{1}},
		"1,000":        {make([]Operation, 1000), []int{1000}},
		"1,001":        {make([]Operation, 1001), []int{1000, 1}},
		"1 MiB":        {[]Operation{small, large, large, small}, []int{2, 2}},
		"large ones":   {[]Operation{large, large, large}, []int{1, 1, 1}},
		"small, large": {[]Operation{small, large}, []int{2}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []int
			for _, tx := range Transactions(c.ops) {
				got = append(got, len(tx.operations))
				if !json.Valid(tx.Body()) || len(tx.Body()) > maxBodyBytes {
					t.Errorf("the body of %d bytes is not JSON or too large", len(tx.Body()))
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestLocateInTransaction(t *testing.T) {
	inFile := func(field string) (place, name string) { return "in.yaml:3", field }
	tx := Transactions([]Operation{{Method: intent.Delete, Path: "/gone"}, {Method: intent.Put, Path: "/x", Locate: inFile}})[0]
	for field, want := range map[string][2]string{
		"/operations/1/body/spec/namespace": {"in.yaml:3", "/spec/namespace"},
		"/operations/1/body":                {"in.yaml:3", ""},
		"/operations/1/path":                {"in.yaml:3", ""},
		"/operations/0/path":                {"/gone", ""},
		"/operations/2/path":                {"", "/operations/2/path"},
		"/spec":                             {"", "/spec"},
	} {
		place, name := tx.locate(field)
		if diff := cmp.Diff(want, [2]string{place, name}); diff != "" {
			t.Errorf("%s: %s", field, diff)
		}
	}
}
