package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
)

// NamesHelp is the paragraph of a command's help that says how to name objects.
const NamesHelp = `Name an object by its kind and name, as in "service catalog", "client catalog/frontend" or "group prod". A name
without a kind is that of a cluster. If several objects have the name, add --project or --group, or give the full name,
as in "service shop/prod/catalog".`

// DeletedObjects says whether a name may mean an object that was deleted.
type DeletedObjects int

// These are the choices.
const (
	WithoutDeleted      DeletedObjects = iota
	DeletedAsLastResort                // only if no other object has the name
	WithDeleted                        // like any other, so that the name of a deleted object never passes to a namesake
)

// Resolver finds the objects that arguments name. These are KIND NAME..., or any number of KIND/NAME,
// names of clusters, and REST paths. It asks the server only about a name that is not a full name, and never guesses.
type Resolver struct {
	Project, Group string // the flags
	Deleted        DeletedObjects

	conn *Connection
}

// NewResolver returns a resolver that asks the server of a connection.
func NewResolver(conn *Connection, deleted DeletedObjects) *Resolver {
	return &Resolver{conn: conn, Deleted: deleted}
}

// AddTo gives a command the flags --project and --group, those of the connection, and the completion of kinds and names.
func (r *Resolver) AddTo(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVarP(&r.Project, "project", "p", "", "Look only in this `project`.")
	cmd.Flags().StringVarP(&r.Group, "group", "g", "", "Look only in this `group`.")
	// The only error is that the flag does not exist.
	_ = cmd.RegisterFlagCompletionFunc("project", r.completeProjects)
	_ = cmd.RegisterFlagCompletionFunc("group", r.CompleteNames(intent.KindGroup))
	if cmd.ValidArgsFunction == nil {
		cmd.ValidArgsFunction = r.Complete
	}
	return r.conn.AddTo(cmd)
}

// Reference returns the reference to a name in the project and the group of the flags.
func (r *Resolver) Reference(kind intent.Kind, name string) document.Reference {
	return document.Reference{Kind: kind, Name: name, Project: r.Project, Group: r.Group}
}

// Resolve returns the path of the one object that arguments name. The object need not exist.
func (r *Resolver) Resolve(ctx context.Context, args []string) (intent.Path, error) {
	references, err := r.Parse(args)
	if err != nil {
		return "", err
	}
	if len(references) != 1 {
		return "", Usagef("give one object, such as `service catalog` or `shop-1`: the arguments name %d", len(references))
	}
	return r.Find(ctx, references[0])
}

// ResolveScope is [Resolver.Resolve] for a command that covers an object and all below it. Without arguments that is the
// group or the project of the flags, or else "" for everything. Any beginning of a REST path is a scope, too.
func (r *Resolver) ResolveScope(ctx context.Context, args []string) (intent.Path, error) {
	switch {
	case len(args) == 1 && isRESTPath(args[0]):
		return intent.Path(documents.RESTPath(args[0])), nil
	case len(args) > 0:
		return r.Resolve(ctx, args)
	case r.Group != "":
		return r.Find(ctx, document.Reference{Kind: intent.KindGroup, Name: r.Group, Project: r.Project})
	case r.Project != "":
		return r.Find(ctx, document.Reference{Kind: intent.KindProject, Name: r.Project})
	}
	return "", nil
}

// CheckScope is for a command that has found nothing in a scope. It returns an *[AbsentError] if that is
// because no object has the scope's name.
func (r *Resolver) CheckScope(ctx context.Context, scope intent.Path) error {
	if _, kind, _ := intent.ParsePath(string(scope)); !slices.Contains(intent.Kinds, kind) {
		return nil
	}
	c, err := r.conn.Open()
	if err != nil {
		return err
	}
	defer c.Close()
	reference := document.Reference{Kind: scope.Kind(), Name: document.FullName(scope)}
	signs := []document.Reference{reference}
	if scope.Kind() == intent.KindProject { // it needs no object
		signs = append(signs, document.Reference{Kind: intent.KindGroup, Project: scope.Name()}, document.Reference{Kind: intent.KindLogicalCloud, Project: scope.Name()})
	}
	for _, sign := range signs {
		if found, err := c.Search(ctx, sign, client.SearchOptions{IncludesAbsent: r.Deleted != WithoutDeleted, Limit: 1}); err != nil || len(found) > 0 {
			return err
		}
	}
	return r.newAbsentError(ctx, c, reference)
}

// Parse returns the references that arguments have. It asks no server.
func (r *Resolver) Parse(args []string) (references []document.Reference, err error) {
	args = strings.Fields(strings.Join(args, " ")) // a script may pass a printed name as one argument
	var kind intent.Kind                           // of the names that follow
	for i, arg := range args {
		word, name, hasSlash := strings.Cut(arg, "/")
		noun, nounErr := document.ParseNoun(word)
		switch {
		case kind != "":
			references = append(references, r.Reference(kind, arg))
		case isRESTPath(arg):
			p, k, err := intent.ParsePath(documents.RESTPath(arg))
			if err != nil {
				return nil, Usagef("%w", err)
			}
			references = append(references, r.Reference(k, document.FullName(p)))
		case nounErr == nil && (hasSlash || noun.Kind == intent.KindAgentCA):
			references = append(references, r.Reference(noun.Kind, name))
		case nounErr == nil && i == len(args)-1:
			return nil, Usagef("the name of the %s is missing: `meshwright get %s` lists them", noun.Singular, noun.Plural)
		case nounErr == nil:
			kind = noun.Kind
		case strings.Contains(name, "/"), !hasSlash && len(args) > 1:
			return nil, Usagef("%w", nounErr)
		default:
			references = append(references, r.Reference(intent.KindCluster, arg))
		}
	}
	return references, nil
}

// isRESTPath reports whether an argument is meant as a REST path. EMCO's users leave out the leading /v2.
func isRESTPath(arg string) bool {
	top, _, hasSlash := strings.Cut(strings.TrimPrefix(arg, "v2/"), "/")
	return hasSlash && (top == "" || top == "projects" || top == "cluster-providers" || documents.IsObject(documents.RESTPath(arg)))
}

// AbsentError says that no object has a name.
type AbsentError struct {
	reference  document.Reference
	suggestion string
}

func (e *AbsentError) Error() string {
	return fmt.Sprintf("there is no %s\n%s", e.reference, e.suggestion)
}

func (r *Resolver) newAbsentError(ctx context.Context, c *client.Client, reference document.Reference) error {
	suggestion := suggest(ctx, c, reference.Kind, reference.Name, "", r.Deleted != WithoutDeleted)
	return &AbsentError{reference, cmp.Or(suggestion, "`meshwright get "+document.NounOf(reference.Kind).Plural+"` lists the names.")}
}

// maxCandidates is the number of objects that an error lists for an ambiguous name. maxSearched bounds the
// response from which they are taken.
const maxCandidates, maxSearched = 10, 200

// Find returns the path of the object that a reference means. If it searches in vain, the error is an *[AbsentError].
func (r *Resolver) Find(ctx context.Context, reference document.Reference) (intent.Path, error) {
	if p, err := reference.Path(); err != nil {
		return "", Usagef("%w", err)
	} else if p != "" {
		return p, nil
	}
	if !slices.Contains(intent.Kinds, reference.Kind) {
		return "", Usagef("give the full name of the %s", reference)
	}
	_, selected, err := r.conn.Context()
	if err != nil {
		return "", err
	}
	reference.Project = cmp.Or(reference.Project, selected.Project)
	c, err := r.conn.Open()
	if err != nil {
		return "", err
	}
	defer c.Close()
	found, err := c.Search(ctx, reference, client.SearchOptions{IncludesAbsent: true, Limit: maxSearched})
	if err != nil {
		return "", err
	}
	isDeleted := func(o response.FoundObject) bool { return o.Absence == response.WasDeleted }
	if r.Deleted == WithoutDeleted || r.Deleted == DeletedAsLastResort && len(found) > 0 && !isDeleted(found[0]) { // the deleted ones come last
		found = slices.DeleteFunc(found, isDeleted)
	}
	switch len(found) {
	case 0:
		return "", r.newAbsentError(ctx, c, reference)
	case 1:
		return found[0].Path, nil
	}
	return "", Usagef("several objects match %s: add --project or --group, or give one of these names\n  %s", reference, strings.Join(listFound(found, maxCandidates), "\n  "))
}

// listFound returns the names of the first objects in natural order.
func listFound(found []response.FoundObject, limit int) (names []string) {
	for _, o := range found {
		name := document.Name(o.Path)
		if o.Absence == response.WasDeleted {
			name += " (deleted)"
		}
		names = append(names, name)
	}
	slices.SortFunc(names, natural.Compare)
	if len(names) > limit {
		names = append(names[:limit], "others")
	}
	return names
}
