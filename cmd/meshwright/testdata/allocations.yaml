chain, add a rule: 7769
chain, add a shop: 96611
chain, add an unused label: 2291
chain, change a group: 19598
chain, first apply: 131069
chain, get services: 40755
chain, graph: 61313
chain, status: 2311
company, add a route: 25093
company, add an unused label: 2634
company, first apply: 802867
company, get services: 303890
company, graph: 3081152
company, plan a cluster: 1021882
company, quarantine: 549738
company, revoke a client: 16447
company, unchanged apply: 152237
company, validate: 522637
