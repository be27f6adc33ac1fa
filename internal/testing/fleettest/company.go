package fleettest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// A Company has few clusters and many services, which is the opposite of a [Chain]. Its clusters, c0 to c11, form four
// cells. Each team has a project, such as t7, and runs the apps t7-a0 to t7-a19 in the three clusters of one cell. Each
// app has a service with five clients, of which two belong to other teams.
//
// The methods return YAML documents, which can be concatenated.
type Company struct {
	Teams           int  // at least 3
	HasTrustDomains bool // each cluster has its own trust domain, such as c3.company.example
}

// The dimensions of a company.
const (
	CompanyClusters = 12
	ServicesPerTeam = 20
	companyCells    = 4
)

// CompanyApp returns the name of an app and of its service.
func CompanyApp(team, app int) string { return fmt.Sprintf("t%d-a%d", team, app) }

// Documents returns the whole company.
func (c Company) Documents() string {
	var all strings.Builder
	for i := range CompanyClusters {
		all.WriteString(c.Cluster(i))
	}
	for team := range c.Teams {
		all.WriteString(c.Group(team))
		for app := range ServicesPerTeam {
			all.WriteString(c.Service(team, app))
		}
	}
	return all.String()
}

// Cluster returns a cluster with additional labels, such as "owner: platform". Pass CompanyClusters as i for a new cluster.
func (c Company) Cluster(i int, labels ...string) string {
	labels = append([]string{fmt.Sprint("cell: cell-", i%companyCells)}, labels...)
	spec := []string{
		fmt.Sprintf("network: c%d, region: r%d, zone: z%[1]d, configSourceHosts: [c%[1]d.company.example]", i, i%3),
		fmt.Sprintf("gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.%d]}]", i+1),
	}
	if c.HasTrustDomains {
		spec = append(spec, fmt.Sprintf("trustDomain: c%d.company.example", i))
	}
	return FormatDocument("Cluster", fmt.Sprintf("name: c%d, labels: {%s}", i, strings.Join(labels, ", ")), spec...)
}

// Group returns a team's group, with additional apps that have no service.
func (c Company) Group(team int, moreApps ...string) string {
	var names, apps []string
	for app := range ServicesPerTeam {
		names = append(names, CompanyApp(team, app))
	}
	names = append(names, moreApps...)
	for _, name := range names {
		apps = append(apps, fmt.Sprintf("%s: {labels: {app: %[1]s}}", name))
	}
	return FormatDocument("Group", fmt.Sprint("name: prod, project: t", team),
		"apps: {"+strings.Join(apps, ", ")+"}",
		fmt.Sprintf("placements: [{apps: [%s], selector: {cell: cell-%d}}]", strings.Join(names, ", "), team%companyCells))
}

// Service returns an app's service, with additional fields in its spec. Its first clients are the team's next three apps.
func (c Company) Service(team, app int, fields ...string) string {
	var clients []string
	for i := range 3 {
		name := CompanyApp(team, (app+1+i)%ServicesPerTeam)
		clients = append(clients, fmt.Sprintf("{name: %s, allow: [GET /items/*, POST /orders]}", name))
	}
	random := rand.New(rand.NewPCG(uint64(team), uint64(app)))
	otherTeams := slices.DeleteFunc(random.Perm(c.Teams), func(other int) bool { return other == team })
	for _, other := range otherTeams[:2] {
		name := CompanyApp(other, random.IntN(ServicesPerTeam))
		clients = append(clients, fmt.Sprintf("{name: %s, project: t%d, group: prod, allow: [GET /items/*]}", name, other))
	}

	spec := append([]string{"port: 8080, targetPort: 8080, protocol: HTTP", "clients: [" + strings.Join(clients, ", ") + "]"}, fields...)
	return FormatDocument("Service", fmt.Sprintf("name: %s, project: t%d, group: prod", CompanyApp(team, app), team), spec...)
}
