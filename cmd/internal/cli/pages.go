package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"
)

// AddLimitFlag gives a command that prints changes --limit.
func AddLimitFlag(cmd *cobra.Command, limit *int) {
	cmd.Flags().IntVar(limit, "limit", 50, "Print at most this `number` of changes.")
}

// PrintPages prints the first items of a list that the server gives in pages.
func PrintPages[E any](cmd *cobra.Command, conn *Connection, path string, query url.Values, limit int, f Format, writeRows func(w io.Writer, entries []E)) error {
	if limit < 1 {
		return Usagef("--limit must be at least 1, is %d", limit)
	}
	c, err := conn.Open()
	if err != nil {
		return err
	}
	all := []json.RawMessage{}
	for isLast := false; !isLast && len(all) < limit; {
		query.Set("limit", strconv.Itoa(limit-len(all))) // the server may return fewer
		page, next, err := c.GetPage(cmd.Context(), path, query)
		if err != nil {
			return err
		}
		all, isLast = append(all, page...), next == ""
		query.Set("continue", next)
	}
	body, err := json.Marshal(all)
	if err != nil {
		return err
	}
	var entries []E
	if err := json.Unmarshal(body, &entries); err != nil {
		return fmt.Errorf("read the answer to GET %s: %w", path, err)
	}
	return PrintValue(cmd.OutOrStdout(), f, json.RawMessage(body), func(w io.Writer) { writeRows(w, entries) })
}
