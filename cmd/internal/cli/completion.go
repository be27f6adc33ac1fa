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

// maxCompletions limits the names that a shell offers.
const maxCompletions = 200

// completionTimeout bounds how long a shell waits for names.
const completionTimeout = 2 * time.Second

// Complete completes KIND NAME and KIND/NAME, and the name of a cluster if no kind begins like it.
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

// CompleteNames completes the names of the objects of a kind.
func (r *Resolver) CompleteNames(kind intent.Kind) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return r.listNames(cmd.Context(), r.Reference(kind, typed)), completionDirective
	}
}

// completeProjects also offers the projects of groups, because a project needs no object.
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

// listNames returns a name that begins like the reference for each object that has one. It prefers a name
// that no other of them has.
func (r *Resolver) listNames(ctx context.Context, prefix document.Reference) (names []string) {
	paths, uses := r.listPaths(ctx, prefix), map[string]int{}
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

// listPaths returns the first objects that have a name with a prefix, or none if the server does not tell them.
func (r *Resolver) listPaths(ctx context.Context, prefix document.Reference) (paths []intent.Path) {
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	c, err := r.conn.Open()
	if err != nil {
		return nil
	}
	defer c.Close()
	found, _ := c.Search(ctx, prefix, client.SearchOptions{Match: "prefix", IncludesAbsent: r.Deleted == response.WithDeleted, Limit: maxCompletions}) // a shell has no place for an error
	for _, o := range found {
		paths = append(paths, o.Path)
	}
	return paths
}
