# You can apply files for EMCO's emcoctl unchanged:
#
#   meshwright apply -f deploy/example/emco.yaml
#
# Documents of a kind that Meshwright doesn't support, such as the last document here, are reported and
# skipped.
---
version: emco/v2
resourceContext:
  anchor: projects
metadata:
  name: proj1
---
version: emco/v2
resourceContext:
  anchor: cluster-providers
metadata:
  name: provider1
---
version: emco/v2
resourceContext:
  anchor: cluster-providers/provider1/clusters
metadata:
  name: cluster1
file: cluster1.kubeconfig
---
version: emco/v2
resourceContext:
  anchor: cluster-providers/provider1/clusters/cluster1/labels
clusterLabel: servers
---
version: emco/v2
resourceContext:
  anchor: cluster-providers/provider1/clusters
metadata:
  name: cluster2
file: cluster2.kubeconfig
---
version: emco/v2
resourceContext:
  anchor: cluster-providers/provider1/clusters/cluster1/kv-pairs
metadata:
  name: istioingresskvpairs
spec:
  kv:
    - istioingressgatewayaddress: 192.0.2.20
    - istioingressgatewayport: "15443"
---
version: emco/v2
resourceContext:
  anchor: cluster-providers/provider1/clusters/cluster2/kv-pairs
metadata:
  name: istioingresskvpairs
spec:
  kv:
    - istioingressgatewayaddress: 198.51.100.20
    - istioingressgatewayport: "15443"
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/logical-clouds
metadata:
  name: cloud1
spec:
  namespace: collection
  user:
    userName: user1
    type: certificate
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/logical-clouds/cloud1/cluster-references
metadata:
  name: cluster1
spec:
  clusterProvider: provider1
  cluster: cluster1
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/logical-clouds/cloud1/cluster-references
metadata:
  name: cluster2
spec:
  clusterProvider: provider1
  cluster: cluster2
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/composite-apps/collection/v1/deployment-intent-groups
metadata:
  name: group1
spec:
  compositeProfile: collection-profile
  version: r1
  logicalCloud: cloud1
  overrideValues: []
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/composite-apps/collection/v1/deployment-intent-groups/group1/generic-placement-intents
metadata:
  name: placement
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/composite-apps/collection/v1/deployment-intent-groups/group1/generic-placement-intents/placement/app-intents
metadata:
  name: http-server
spec:
  app: http-server
  intent:
    allOf:
      - clusterProvider: provider1
        clusterLabel: servers
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/composite-apps/collection/v1/deployment-intent-groups/group1/generic-placement-intents/placement/app-intents
metadata:
  name: http-client
spec:
  app: http-client
  intent:
    allOf:
      - clusterProvider: provider1
        cluster: cluster2
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/composite-apps/collection/v1/deployment-intent-groups/group1/traffic-group-intents
metadata:
  name: traffic
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/composite-apps/collection/v1/deployment-intent-groups/group1/traffic-group-intents/traffic/inbound-intents
metadata:
  name: http-service
spec:
  application: http-server
  appLabel: app=http-server
  serviceName: http-service
  port: "30081"
  protocol: TCP
  serviceMesh: istio
  management:
    sidecarProxy: yes
    tlsType: MUTUAL
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/composite-apps/collection/v1/deployment-intent-groups/group1/traffic-group-intents/traffic/inbound-intents/http-service/clients
metadata:
  name: http-client
spec:
  app: http-client
  appLabel: app=http-client
  serviceName: http-client
  namespaces: []
  cidrs: []
---
version: emco/v2
resourceContext:
  anchor: projects/proj1/composite-apps/collection/v1/deployment-intent-groups/group1/instantiate
