20 sites, a route in the core: 83725
20 sites, add a site: 236109
20 sites, first apply: 947866
20 sites, plan a site: 418008
20 sites, quarantine a site: 116245
20 sites, revoke a client: 26465
20 sites, the core's address: 392831
20 sites, why --callers: 208345
80 sites, a route in the core: 298933
80 sites, add a site: 711965
80 sites, first apply: 3738509
80 sites, plan a site: 1303131
80 sites, quarantine a site: 343621
80 sites, revoke a client: 83169
80 sites, the core's address: 1460461
80 sites, why --callers: 813594
chain, add a rule: 8365
chain, add a shop: 96425
chain, add an unused label: 2331
chain, change a group: 21097
chain, changed download: 21930
chain, equal download: 1572
chain, first apply: 135593
chain, first download: 118202
chain, get services: 40677
chain, graph: 60966
chain, status: 2260
company, add a route: 25248
company, add an unused label: 2692
company, first apply: 820657
company, get services: 24059
company, graph: 23624
company, plan a cluster: 1016636
company, quarantine: 547779
company, revoke a client: 10935
company, unchanged apply: 154283
company, validate: 531662
