package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/client"
)

// completionDirective keeps the shell from offering files, and from sorting shop-100 before shop-2.
const completionDirective = cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder

// maxCompletions is the maximum number of names offered for shell completion.
const maxCompletions = 200

// completionTimeout bounds how long a shell waits for names.
const completionTimeout = 2 * time.Second

// Complete provides shell completion for KIND NAME and KIND/NAME arguments. It also completes cluster names.
func (r *Resolver) Complete(cmd *cobra.Command, args []string, typed string) (words []string, _ cobra.ShellCompDirective) {
	if len(args) > 0 {
		if noun, err := document.ParseNoun(args[0]); err == nil {
			return r.CompleteNames(noun.Kind)(cmd, args, typed)
		}
	}
	word, name, hasSlash := strings.Cut(typed, "/")
	if noun, err := document.ParseNoun(word); hasSlash && err == nil {
		for _, name := range r.listNames(cmd.Context(), r.Reference(noun.Kind, name)) {
			words = append(words, word+"/"+name)
		}
		return words, completionDirective
	}
	for _, noun := range document.Nouns {
		kind := noun.Singular
		if cmd.Name() == "get" {
			kind = noun.Plural
		}
		if strings.HasPrefix(kind, typed) {
			words = append(words, kind)
		}
	}
	if typed != "" {
		words = append(words, r.listNames(cmd.Context(), r.Reference(intent.KindCluster, typed))...)
	}
	return words, completionDirective
}

// CompleteClients completes the names of clients without their services, which are usually the names of their apps.
func (r *Resolver) CompleteClients(cmd *cobra.Command, typed string) (names []string, _ cobra.ShellCompDirective) {
	for _, p := range r.listPaths(cmd.Context(), r.Reference(intent.KindClient, typed)) {
		if strings.HasPrefix(p.Name(), typed) {
			names = append(names, p.Name())
		}
	}
	slices.SortFunc(names, natural.Compare)
	return slices.Compact(names), completionDirective
}

// CompleteNames returns a function that completes the names of objects of the given kind.
func (r *Resolver) CompleteNames(kind intent.Kind) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return r.listNames(cmd.Context(), r.Reference(kind, typed)), completionDirective
	}
}

// completeProjects completes project names. It includes the projects of existing groups, because a project can
// exist without a Project object.
func (r *Resolver) completeProjects(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, kind := range []intent.Kind{intent.KindProject, intent.KindGroup} {
		for _, p := range r.listPaths(cmd.Context(), document.Reference{Kind: kind, Name: typed}) {
			if name := p.Project().Name(); strings.HasPrefix(name, typed) {
				names = append(names, name)
			}
		}
	}
	slices.SortFunc(names, natural.Compare)
	return slices.Compact(names), completionDirective
}

// listNames returns one name for each object that matches prefix. If several of an object's names match, it
// prefers a name that is unique among the matching objects.
func (r *Resolver) listNames(ctx context.Context, prefix document.Reference) (names []string) {
	paths := r.listPaths(ctx, prefix)
	uses := map[string]int{}
	for _, p := range paths {
		for _, name := range document.Spellings(p) {
			uses[name]++
		}
	}
	for _, p := range paths {
		spellings := slices.DeleteFunc(document.Spellings(p), func(name string) bool { return !strings.HasPrefix(name, prefix.Name) })
		if len(spellings) > 0 {
			names = append(names, spellings[max(0, slices.IndexFunc(spellings, func(name string) bool { return uses[name] == 1 }))])
		}
	}
	slices.SortFunc(names, natural.Compare)
	return slices.Compact(names)
}

// listPaths returns the paths of up to maxCompletions objects whose names start with prefix. It returns nil if
// the request fails.
func (r *Resolver) listPaths(ctx context.Context, prefix document.Reference) (paths []intent.Path) {
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	c, err := r.conn.Open()
	if err != nil {
		return nil
	}
	defer c.Close()
	// shell completion can't display errors
	found, _ := c.Search(ctx, prefix, client.SearchOptions{
		Match:          "prefix",
		IncludesAbsent: r.Deleted == response.WithDeleted,
		Limit:          maxCompletions,
	})
	for _, o := range found {
		paths = append(paths, o.Path)
	}
	return paths
}
