package cli

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/intentapi/emco"
)

// NamesHelp is the help paragraph that explains how to specify objects.
const NamesHelp = `Specify an object by kind and name, as in "service catalog", "client catalog/frontend" or "group prod". A name
without a kind refers to a cluster. If the name is ambiguous, add --project or --group, or use the full name,
as in "service shop/prod/catalog".`

// Resolver resolves command-line arguments to object paths. The arguments are either KIND NAME..., or any mix
// of KIND/NAME, cluster names and REST paths. Resolver queries the hub only for partial names, and never
// guesses if a name is ambiguous.
type Resolver struct {
	Project, Group string // the values of --project and --group
	Deleted        response.DeletedObjects

	conn *Connection
}

// NewResolver returns a resolver that queries the hub through conn.
func NewResolver(conn *Connection, deleted response.DeletedObjects) *Resolver {
	return &Resolver{conn: conn, Deleted: deleted}
}

// AddTo adds --project, --group, the connection flags, and completion of kinds and names to cmd.
func (r *Resolver) AddTo(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVarP(&r.Project, "project", "p", "", "Limit the search to this `project`.")
	cmd.Flags().StringVarP(&r.Group, "group", "g", "", "Limit the search to this `group`.")
	// This fails only if the flag does not exist.
	_ = cmd.RegisterFlagCompletionFunc("project", r.completeProjects)
	_ = cmd.RegisterFlagCompletionFunc("group", r.CompleteNames(intent.KindGroup))
	if cmd.ValidArgsFunction == nil {
		cmd.ValidArgsFunction = r.Complete
	}
	return r.conn.AddTo(cmd)
}

// Reference returns a reference to name, restricted by --project and --group.
func (r *Resolver) Reference(kind intent.Kind, name string) document.Reference {
	return document.Reference{Kind: kind, Name: name, Project: r.Project, Group: r.Group}
}

// Resolve returns the path of the single object that args specify. The object need not exist.
func (r *Resolver) Resolve(ctx context.Context, args []string) (intent.Path, error) {
	references, err := r.Parse(args)
	if err != nil {
		return "", err
	}
	if len(references) != 1 {
		return "", Usagef("specify exactly one object, such as `service catalog` or `shop-1`; got %d", len(references))
	}
	return r.Find(ctx, references[0])
}

// ResolveScope is like [Resolver.Resolve], for a command that covers an object and its descendants. Without
// arguments, it returns the path for --group or --project, or "" (everything) if neither is set. Any prefix of
// a REST path is also a valid scope.
func (r *Resolver) ResolveScope(ctx context.Context, args []string) (intent.Path, error) {
	switch {
	case len(args) == 1 && isRESTPath(args[0]):
		if p, err := parseRESTPath(args[0]); err == nil {
			return p, nil
		}
		return intent.Path(emco.AnchorURL(args[0])), nil
	case len(args) > 0:
		return r.Resolve(ctx, args)
	case r.Group != "":
		return r.Find(ctx, document.Reference{Kind: intent.KindGroup, Name: r.Group, Project: r.Project})
	case r.Project != "":
		return r.Find(ctx, document.Reference{Kind: intent.KindProject, Name: r.Project})
	}
	return "", nil
}

// CheckScope returns a 404 error if the object that scope names does not exist. Commands call it to explain an
// empty result.
func (r *Resolver) CheckScope(ctx context.Context, scope intent.Path) (err error) {
	if _, kind, _ := intent.ParsePath(string(scope)); slices.Contains(intent.Kinds, kind) {
		_, err = r.askServer(ctx, document.Reference{Kind: kind, Name: document.FullName(scope)})
	}
	return err
}

// Parse parses args into references. It does not contact the hub.
func (r *Resolver) Parse(args []string) (references []document.Reference, err error) {
	args = strings.Fields(strings.Join(args, " ")) // a script may pass a printed name as one argument
	var kind intent.Kind                           // the kind of the names that follow
	for i, arg := range args {
		word, name, hasSlash := strings.Cut(arg, "/")
		noun, nounErr := document.ParseNoun(word)
		switch {
		case kind != "":
			references = append(references, r.Reference(kind, arg))
		case isRESTPath(arg):
			p, err := parseRESTPath(arg)
			if err != nil {
				return nil, Usagef("%w", err)
			}
			references = append(references, r.Reference(p.Kind(), document.FullName(p)))
		case nounErr == nil && (hasSlash || noun.Kind == intent.KindAgentCA):
			references = append(references, r.Reference(noun.Kind, name))
		case nounErr == nil && i == len(args)-1:
			return nil, Usagef("missing %s name; run `meshwright get %s` to list the names", noun.Singular, noun.Plural)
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
	startsAtRoot := top == "" || top == "projects" || top == "cluster-providers"
	return hasSlash && (startsAtRoot || emco.KindOf(emco.AnchorURL(arg)) != "")
}

// parseRESTPath returns the object that arg names by its path, as in the output of -o json, or by its URL in EMCO's tree.
func parseRESTPath(arg string) (intent.Path, error) {
	url := emco.AnchorURL(arg)
	if emco.KindOf(url) != "" {
		return emco.ParseURL(url)
	}
	p, _, err := intent.ParsePath(url)
	return p, err
}

// Find returns the path of the object that reference identifies. If a search finds no match, the error has
// status 404.
func (r *Resolver) Find(ctx context.Context, reference document.Reference) (intent.Path, error) {
	if p, err := reference.Path(); err != nil {
		return "", Usagef("%w", err)
	} else if p != "" {
		return p, nil
	}
	if !slices.Contains(intent.Kinds, reference.Kind) {
		return "", Usagef("specify the full name of the %s", reference)
	}
	_, selected, err := r.conn.Context()
	if err != nil {
		return "", err
	}
	reference.Project = cmp.Or(reference.Project, selected.Project)
	return r.askServer(ctx, reference)
}

func (r *Resolver) askServer(ctx context.Context, reference document.Reference) (intent.Path, error) {
	c, err := r.conn.Open()
	if err != nil {
		return "", err
	}
	defer c.Close()
	p, err := c.Resolve(ctx, reference, r.Deleted)
	if client.HasStatus(err, http.StatusConflict) {
		err = Usagef("%w", err)
	} else if client.IsNotFound(err) {
		err = fmt.Errorf("%w\nRun `meshwright get %s` to list the names", err, document.NounOf(reference.Kind).Plural)
	}
	return p, err
}
