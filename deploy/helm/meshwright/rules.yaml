# Alerts for Prometheus. Each has a link to its troubleshooting section.
# rules_test.yaml tests them: make test-alerts. Where several nodes export the same
# value, `without (instance, pod)` merges their alerts.
groups:
  # The nodes and their store.
  - name: meshwright-nodes
    rules:
      - alert: MeshwrightDown
        expr: absent(meshwright_raftstore_ready)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus reaches no node of Meshwright."
          description: "No metrics have arrived for 5 minutes. Clusters keep their configuration, but nothing can be changed."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-member-is-missing
      - alert: MeshwrightNoLeader
        expr: sum without (instance, pod) (meshwright_raftstore_is_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Meshwright has no leader: it refuses all writes."
          description: "No majority of the members is up, or they can't reach each other."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#writes-answer-503-on-all-nodes
      - alert: MeshwrightMemberMissing
        expr: max without (instance, pod) (meshwright_raftstore_unreachable_members) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} of the members can't be reached."
          description: "The others continue while a majority is up."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-member-is-missing
      - alert: MeshwrightNodeNotReady
        expr: meshwright_node_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The node {{ $labels.instance }} is not ready."
          description: "It is running, but accepts no writes. Its /readyz gives the reason."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-node-is-not-ready
      - alert: MeshwrightOtherStore
        expr: max without (instance, pod) (meshwright_raftstore_other_stores) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The nodes belong to different stores."
          description: "Callers and clusters get different data, depending on the node that they reach."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#another-store-answers
      - alert: MeshwrightMembersDiverged
        expr: max without (instance, pod) (meshwright_raftstore_diverged_members) > 0
        labels: { severity: critical }
        annotations:
          summary: "Members have different data after applying the same log."
          description: "Callers and clusters get different data, depending on the node that they reach."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#members-have-diverged
      - alert: MeshwrightStoreReplaced
        expr: max without (instance, pod) (meshwright_xds_successor_reported) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "An agent reports that a restored or recovered store has replaced this store."
          description: "Writes to this store may not reach all clusters. The node's log names the agent."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#the-store-may-have-been-replaced
      - alert: MeshwrightClockWrong
        expr: abs(meshwright_raftstore_clock_offset_seconds) > 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} is wrong by {{ $value | humanizeDuration }}."
          description: "Leases and backups rely on the time. While this node leads, the store uses the time of the others."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-nodes-clock-is-wrong
      - alert: MeshwrightOrchestratorNotTold
        expr: meshwright_orchestrator_pending_reports > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} orchestrators do not know that {{ $labels.instance }} is ready."
          description: "The node keeps retrying. Generation and delivery are not affected."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-orchestrator-does-not-know-of-a-node
  # Delivery to the clusters.
  - name: meshwright-clusters
    rules:
      - alert: MeshwrightClusterBehind
        expr: max without (instance, pod) (meshwright_fleet_longest_lag_seconds) > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A connected cluster has not taken its configuration for {{ $value | humanizeDuration }}."
          description: "Its istiod still uses the previous configuration."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-stays-pending
      - alert: MeshwrightClusterUnverified
        expr: max without (instance, pod) (meshwright_fleet_cluster_states{state="Unverified"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "In {{ $value }} clusters, nothing shows that the configuration is in effect."
          description: "An agent has no istiod or can't ask it, or no installer has reported. `meshwright status` names the clusters and the reasons."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-unverified
      - alert: MeshwrightClusterDegraded
        expr: max without (instance, pod) (meshwright_fleet_cluster_health{state="Degraded"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "In {{ $value }} clusters, calls fail or bypass a policy."
          description: "`meshwright status` names the clusters, and `meshwright doctor` the causes and their fixes."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-degraded
      - alert: MeshwrightMeshCAExpires
        expr: min without (instance, pod) (meshwright_fleet_mesh_ca_expiration_timestamp_seconds > 0) - time() < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The mesh CA of a cluster expires in {{ $value | humanizeDuration }}."
          description: "New connections between its pods will then fail. `meshwright get clusters -o wide` shows when each CA expires."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-degraded
      - alert: MeshwrightClusterDisconnected
        expr: max without (instance, pod) (meshwright_fleet_disconnected_clusters{longer_than="1h"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} clusters have been disconnected for more than an hour."
          description: "They keep their last configuration. If your clusters are often offline, use longer_than=\"1d\" in this rule."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-neverseen-or-disconnected
      - alert: MeshwrightManyClustersDisconnected
        expr: |
          max without (instance, pod, longer_than) (meshwright_fleet_disconnected_clusters{longer_than="5m"})
            / sum without (instance, pod, connectivity) (meshwright_fleet_clusters) > 0.1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of all clusters are disconnected."
          description: "So many at once point to the network, the DNS name or the certificate of Meshwright, not to the clusters."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-neverseen-or-disconnected
      - alert: MeshwrightConfigurationRejected
        expr: sum without (instance, pod) (increase(meshwright_xds_acks_total{result="nack"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "An istiod has refused objects of the type {{ $labels.type }}."
          description: "It still uses the previous ones."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-istiod-refuses-a-configuration
      - alert: MeshwrightInstallerFails
        expr: max without (instance, pod) (meshwright_fleet_installers{state="Rejected"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "In {{ $value }} clusters, the agent or installer can't apply all objects."
          description: "The other objects are up to date. `meshwright status` of the cluster lists those that fail."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-installer-fails
      - alert: MeshwrightObjectsNotUsed
        expr: max without (instance, pod) (meshwright_fleet_unused_objects) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The istiods of the fleet do not use {{ $value }} objects as they were sent."
          description: "`meshwright status` lists the clusters, and `meshwright status` of a cluster the objects and the reasons."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-istiod-does-not-use-an-object
      - alert: MeshwrightUpdateHeldBack
        expr: max without (instance, pod) (meshwright_fleet_held_back_clusters) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "In {{ $value }} clusters, the agent keeps an older configuration."
          description: "No write reaches them, not even a revocation. After a restore or a recovery, make the lost writes again, or run `meshwright cluster accept`."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-holds-an-update-back
      - alert: MeshwrightIntentNotGenerated
        expr: max without (instance, pod) (meshwright_snapshot_problems) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} times, an intent can't be given to a cluster in full."
          description: "The objects that can be generated are delivered, and the rest are omitted."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-intent-is-not-given-to-a-cluster
      - alert: MeshwrightDNSNotPublished
        expr: sum without (instance, pod, state) (meshwright_dnsupdate_names{state!="published"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} names of the DNS zone {{ $labels.zone }} are not up to date."
          description: "Clients outside the mesh may not find their services, or use old addresses."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-external-name-is-not-published
      - alert: MeshwrightGeneratorFails
        expr: max without (instance, pod) (meshwright_generator_failing_clusters) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The external generator {{ $labels.generator }} has no good answer for {{ $value }} clusters."
          description: "They keep its last objects."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-external-generator-fails
      - alert: MeshwrightUnknownCluster
        expr: sum without (instance, pod) (meshwright_xds_waiting_streams) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} connections of istiods wait and get nothing."
          description: "They dial a name that no cluster lists, or their cluster has too many connections."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-neverseen-or-disconnected
  # Requests, disks, backups and certificates.
  - name: meshwright-operations
    rules:
      - alert: MeshwrightRESTErrors
        expr: |
          sum without (instance, pod, code, method, route) (rate(meshwright_rest_requests_total{code=~"5..", route!="/readyz"}[5m]))
            / sum without (instance, pod, code, method, route) (rate(meshwright_rest_requests_total{route!="/readyz"}[5m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the REST requests fail with a 5xx status."
          description: "Callers are told that Meshwright is unavailable, or has failed."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#rest-requests-fail-with-5xx
      - alert: MeshwrightDiskFull
        expr: meshwright_raftstore_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full."
          description: "This node accepts no writes until space is freed."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-disk-is-full-or-slow
      - alert: MeshwrightDiskSlow
        expr: histogram_quantile(0.99, rate(meshwright_raftstore_log_append_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for a write."
          description: "Each change waits for the disks of a majority. A node whose disk stalls for 10 seconds exits."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-disk-is-full-or-slow
      - alert: MeshwrightBackupFails
        expr: sum without (instance, pod) (increase(meshwright_raftstore_backup_failures_total[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "Scheduled backups fail."
          description: "Meshwright retries every minute."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#backups-fail
      - alert: MeshwrightBackupOld
        expr: time() - max without (instance, pod) (meshwright_raftstore_backup_timestamp_seconds > 0) > 2 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The newest backup is {{ $value | humanizeDuration }} old."
          description: "Change the threshold of this rule if --backup-interval is longer than a day."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#backups-fail
      - alert: MeshwrightCertificateExpires
        expr: meshwright_certificate_expiration_timestamp_seconds - time() < 7 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.listener }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "After that, callers refuse the connection."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-certificate-is-about-to-expire
