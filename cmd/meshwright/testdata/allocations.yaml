chain, add a rule: 7802
chain, add a shop: 96644
chain, add an unused label: 2307
chain, change a group: 19554
chain, first apply: 131056
chain, get services: 40806
chain, graph: 61348
chain, status: 2287
company, add a route: 25159
company, add an unused label: 2630
company, first apply: 804212
company, get services: 24139
company, graph: 23543
company, plan a cluster: 1021941
company, quarantine: 549828
company, revoke a client: 16423
company, unchanged apply: 152278
company, validate: 522677
