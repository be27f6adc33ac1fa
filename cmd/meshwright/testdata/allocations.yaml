20 sites, a route in the core: 71808
20 sites, add a site: 216674
20 sites, first apply: 882460
20 sites, plan a site: 360736
20 sites, quarantine a site: 106959
20 sites, revoke a client: 31231
20 sites, the core's address: 307487
20 sites, why --callers: 93690
80 sites, a route in the core: 254209
80 sites, add a site: 648239
80 sites, first apply: 3479458
80 sites, plan a site: 1109626
80 sites, quarantine a site: 317143
80 sites, revoke a client: 101153
80 sites, the core's address: 1140029
80 sites, why --callers: 359231
chain, add a rule: 7995
chain, add a shop: 90928
chain, add an unused label: 2452
chain, change a group: 21471
chain, changed download: 18501
chain, equal download: 1734
chain, first apply: 129934
chain, first download: 75985
chain, get services: 35773
chain, graph: 47214
chain, status: 2329
company, add a cluster: 291425
company, add a route: 22607
company, add an unused label: 2673
company, first apply: 752072
company, get services: 23381
company, graph: 18001
company, plan a cluster: 695995
company, quarantine: 241178
company, revoke a client: 12369
company, unchanged apply: 148140
company, validate: 508799
manufacturer, a center's bundle: 122173
manufacturer, a group's graph: 241882
manufacturer, add a plant: 48248
manufacturer, delete a plant: 54859
manufacturer, describe service: 433566
manufacturer, doctor: 25797
manufacturer, first apply: 243166
manufacturer, first plan: 643059
manufacturer, plan a plant: 100896
manufacturer, quarantine a plant: 48992
manufacturer, the whole graph: 478054
manufacturer, why --callers: 112573
trust domains, first apply: 278385
trust domains, plan a plant: 225698
trust domains, quarantine a plant: 82708
