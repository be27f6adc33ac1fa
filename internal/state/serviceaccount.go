package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// An App identifies an app in a group.
type App struct {
	Group intent.Path
	Name  string
}

// An AppAccount says that an app runs under a service account.
type AppAccount struct {
	App       App
	Namespace string
	Name      string // empty if the account is unknown
}

// indexPrefix returns the account's prefix in the index. It includes the project, so that one tenant can't
// change another tenant's policies.
func (a AppAccount) indexPrefix() string {
	return a.App.Group.Project().Name() + ":" + a.Namespace + ":" + a.Name + "/"
}

// ClientAccounts returns the service account of a client in each of its namespaces, or nil if the account is unknown.
func (s *State) ClientAccounts(client *intent.Object) (accounts []AppAccount) {
	app := App{intent.ClientGroup(client), client.ClientSpec().App}
	name := client.ClientSpec().ServiceAccount
	if group := s.Get(app.Group); name == "" && group != nil {
		name = group.GroupSpec().ServiceAccounts[app.Name]
	}
	if name == "" {
		return nil
	}
	for _, namespace := range s.ClientNamespaces(client) {
		accounts = append(accounts, AppAccount{App: app, Namespace: namespace, Name: name})
	}
	return accounts
}

// DeclaredAccounts returns the service accounts that a group or client declares for apps in its own project, in
// no particular order.
func (s *State) DeclaredAccounts(o *intent.Object) (accounts []AppAccount) {
	switch spec := o.Spec.(type) {
	case *intent.GroupSpec:
		for app, name := range spec.ServiceAccounts {
			accounts = append(accounts, AppAccount{App: App{o.Path, app}, Namespace: spec.Namespace, Name: name})
		}
	case *intent.ClientSpec:
		if spec.ServiceAccount != "" && intent.ClientGroup(o).Project() == o.Path.Project() {
			return s.ClientAccounts(o)
		}
	}
	return accounts
}

// AppsSharing returns the project's other apps that run under the same service account, ordered by name. An app
// with the same name in another group, such as another version, counts as the same app.
//
//go:noinline // see tree.go
func (s *State) AppsSharing(account AppAccount) (apps []App) {
	prefix := account.indexPrefix()
	s.reads.add(prefixKey(ByAccount, prefix))
	open(s.index).Ascend(indexKeyPrefix(ByAccount, prefix), func(key string, declaredBy intent.Path) bool {
		index, value := parseIndexKey(key)
		name, hasPrefix := strings.CutPrefix(value, prefix)
		if index != ByAccount || !hasPrefix {
			return false
		}
		if name == account.App.Name {
			return true
		}
		app := App{declaredBy, name}
		if declaredBy.Kind() == intent.KindClient {
			app.Group = intent.ClientGroup(s.Get(declaredBy))
		}
		apps = append(apps, app)
		return true
	})
	slices.SortFunc(apps, func(a, b App) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Group, b.Group)) })
	return slices.Compact(apps)
}
