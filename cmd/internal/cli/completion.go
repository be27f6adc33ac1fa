package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/documents"
)

// CompletePath completes the path of an object: with the names that the server has
// in a collection, or with the next fixed segment of the REST tree.
func CompletePath(conn *Connection) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		if !strings.HasPrefix(typed, "/v2/") {
			typed = "/v2/"
		}
		parent := typed[:strings.LastIndexByte(typed, '/')]
		if documents.IsCollection(parent) {
			return listNames(cmd.Context(), conn, parent), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
		}
		return listSegments(parent), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
}

// completionTimeout bounds how long a shell waits for names.
const completionTimeout = 2 * time.Second

// listNames returns the paths of a collection's objects, or none if the server does
// not tell them.
func listNames(ctx context.Context, conn *Connection, collection string) []string {
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	c, err := conn.Open()
	if err != nil {
		return nil
	}
	objects, err := c.ListObjects(ctx, collection, "")
	if err != nil {
		return nil
	}
	var out []string
	for _, o := range objects {
		out = append(out, collection+"/"+o.Metadata.Name)
	}
	return out
}

// listSegments returns a path with each fixed segment that can follow it. There is
// none where a name follows that the user chooses.
func listSegments(path string) []string {
	segments := strings.Split(strings.Trim(path, "/"), "/")
	var out []string
	for _, kind := range intent.Kinds {
		template := strings.Split(strings.Trim(kind.Template(), "/"), "/")
		if len(template) <= len(segments) || strings.HasPrefix(template[len(segments)], "{") {
			continue
		}
		if hasPrefix(template, segments) {
			out = append(out, path+"/"+template[len(segments)])
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// hasPrefix reports whether a template begins with these segments.
func hasPrefix(template, segments []string) bool {
	for i, s := range segments {
		if template[i] != s && !strings.HasPrefix(template[i], "{") {
			return false
		}
	}
	return true
}
