# Prometheus alerts for the hub. Each alert links to its troubleshooting section. The tests are in
# rules_test.yaml; run them with `make test-alerts`. Where several nodes export the same value, `without
# (instance, pod)` merges their alerts into one. Where only the leader exports a value, keep_firing_for outlasts an election.
groups:
  # The nodes and their store.
  - name: meshwright-nodes
    rules:
      - alert: MeshwrightDown
        expr: absent(meshwright_raftstore_ready)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot reach any Meshwright node."
          description: "No metrics have arrived for 5 minutes. Clusters keep their configuration, but nothing can be changed."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-member-is-missing
      - alert: MeshwrightNoLeader
        # Any other label may differ between the nodes, and each follower would then count as a hub without a leader.
        expr: sum by (job, namespace) (meshwright_raftstore_is_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Meshwright has no leader and is rejecting all writes."
          description: "A majority of the members is not running, or the members cannot reach each other."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#writes-fail-with-503-on-all-nodes
      - alert: MeshwrightMemberMissing
        expr: max without (instance, pod) (meshwright_raftstore_unreachable_members) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} members of the store are unreachable."
          description: "The store keeps working as long as a majority of its members is up."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-member-is-missing
      - alert: MeshwrightNodeNotReady
        expr: meshwright_node_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} is not ready."
          description: "The node is running but is not accepting writes. Check its /readyz endpoint for the reason."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-node-is-not-ready
      - alert: MeshwrightOtherStore
        expr: max without (instance, pod) (meshwright_raftstore_other_stores) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The nodes belong to different stores."
          description: "API clients and clusters receive different data depending on which node they connect to."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#the-nodes-belong-to-different-stores
      - alert: MeshwrightMembersDiverged
        expr: max without (instance, pod) (meshwright_raftstore_diverged_members) > 0
        labels: { severity: critical }
        annotations:
          summary: "Members have different data after applying the same log."
          description: "API clients and clusters receive different data depending on which node they connect to."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#members-have-diverged
      - alert: MeshwrightStoreReplaced
        expr: max without (instance, pod) (meshwright_xds_successor_reported) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "An agent reports that a restored or recovered store has replaced this store."
          description: "Writes to this store may not reach all clusters. See the node's log to identify the agent."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#the-store-may-have-been-replaced
      - alert: MeshwrightClockWrong
        expr: abs(meshwright_raftstore_clock_offset_seconds) > 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}."
          description: "Leases and backups depend on an accurate clock. While this node is the leader, the store uses the other members' time."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-nodes-clock-is-wrong
      - alert: MeshwrightOrchestratorNotTold
        expr: meshwright_orchestrator_pending_reports > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} orchestrators have not been notified that {{ $labels.instance }} is ready."
          description: "The node keeps retrying. Generation and delivery are not affected."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-orchestrator-has-not-received-a-nodes-event
  # What is broken, by name. These rules wait by counting the half minutes in which the fault was seen, because `for` would
  # start over after each election or missed scrape. Each window is the wait plus keep_firing_for, so that the count outlasts
  # any gap that the alert does.
  - name: meshwright-health
    rules:
      - alert: MeshwrightServiceOutage
        expr: |
          max without (instance, pod) (meshwright_health_service_outage) == 1
            and count_over_time((max without (instance, pod) (meshwright_health_service_outage) == 1)[15m:30s]) > 10
        keep_firing_for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Calls to {{ $labels.service }} are failing in at least half of the clusters that make or serve them."
          description: >-
            {{ range printf "max by (project, check) (meshwright_health_service_cause{job=%q, service=%q})" $labels.job $labels.service
            | query | sortByLabel "check" }}The service fails the check {{ .Labels.check }}, which project {{ .Labels.project }} can fix.
            {{ end }}Find {{ $labels.service }} in the output of `meshwright status`, and run the `meshwright doctor` command in its row.
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-service-is-failing
      - alert: MeshwrightServiceFailing
        expr: |
          max without (instance, pod) (meshwright_health_service_outage) == 0
            and count_over_time((max without (instance, pod) (meshwright_health_service_outage) == 0)[20m:30s]) > 20
        keep_firing_for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Some calls to {{ $labels.service }} keep failing."
          description: "Find {{ $labels.service }} in the output of `meshwright status`, and run the `meshwright doctor` command in its row."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-service-is-failing
      - alert: MeshwrightClusterOutage
        # The alert has no label for the check, so that a change of the cause doesn't restart the wait.
        expr: |
          max without (instance, pod, check) (meshwright_health_cluster_cause)
            and count_over_time(max without (instance, pod, check) (meshwright_health_cluster_cause)[15m:30s]) > 10
        keep_firing_for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Calls to cluster {{ $labels.cluster }} are failing because of a fault in the cluster or its gateways."
          description: >-
            {{ range printf "max by (check) (meshwright_health_cluster_cause{job=%q, cluster=%q})" $labels.job $labels.cluster
            | query | sortByLabel "check" }}The cluster fails the check {{ .Labels.check }}.
            {{ end }}Run `meshwright doctor {{ $labels.cluster }}` to see how to fix it.
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-degraded
      - alert: MeshwrightGatewayDown
        expr: |
          max without (instance, pod) (meshwright_health_gateway_unready)
            and count_over_time(max without (instance, pod) (meshwright_health_gateway_unready)[15m:30s]) > 10
        keep_firing_for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The {{ $labels.role }} gateway of cluster {{ $labels.cluster }} has no ready pod."
          description: "All calls through the gateway fail. Run `meshwright doctor {{ $labels.cluster }}` to see how to fix it."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-gateway-is-down
      - alert: MeshwrightGatewayUnreachable
        # One or two callers may be stolen, or may have a fault of their own.
        expr: |
          max without (instance, pod) (
            (meshwright_health_gateway_failing_clusters >= 3) >= meshwright_health_gateway_probing_clusters / 2
          ) and count_over_time(max without (instance, pod) (
            (meshwright_health_gateway_failing_clusters >= 3) >= meshwright_health_gateway_probing_clusters / 2
          )[15m:30s]) > 10
        keep_firing_for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} clusters cannot connect to the east-west gateway of cluster {{ $labels.cluster }}."
          description: "Their calls to that cluster fail. Run `meshwright status {{ $labels.cluster }}` to see whether it is offline."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-gateway-is-down
      - alert: MeshwrightClusterDegraded
        expr: |
          max without (instance, pod) (meshwright_health_errors)
            and count_over_time(max without (instance, pod) (meshwright_health_errors)[20m:30s]) > 20
        keep_firing_for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Cluster {{ $labels.cluster }} fails the check {{ $labels.check }}{{ with $labels.service }} for {{ . }}{{ end }}."
          description: "Run `meshwright doctor {{ $labels.cluster }}` to see the causes and how to fix them."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-degraded
      - alert: MeshwrightHealthSeriesOmitted
        expr: max without (instance, pod) (meshwright_health_omitted) > 0
        for: 10m
        keep_firing_for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} {{ $labels.kind }} exceed the limits of the metrics, and may raise no alert of their own."
          description: "Run `meshwright status -o wide` to list the degraded clusters and the failing services."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#outages-raise-no-alert
      - alert: MeshwrightScrapeLacksRole
        expr: |
          max without (instance, pod, connectivity) (meshwright_fleet_clusters)
            unless max without (instance, pod, kind) (meshwright_health_omitted)
        for: 5m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus may not see which services and clusters are failing, so they raise no alert."
          description: "Give the credential that Prometheus uses the role viewer for all projects."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#outages-raise-no-alert
  # Delivery to the clusters.
  - name: meshwright-clusters
    rules:
      - alert: MeshwrightClusterBehind
        expr: max without (instance, pod) (meshwright_fleet_longest_lag_seconds) > 300
        for: 1m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A connected cluster has not acknowledged its configuration for {{ $value | humanizeDuration }}."
          description: "The cluster's istiod is still using the previous configuration."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-stays-pending
      - alert: MeshwrightClusterUnverified
        expr: max without (instance, pod) (sum without (state, reason) (meshwright_fleet_cluster_states{reason=~"NoEvidence|WaitingForIstiod"})) > 0
        for: 10m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Meshwright cannot verify that the configuration is in effect in {{ $value }} clusters."
          description: "No istiod is connected to the agent, the agent cannot query istiod, or no installer has reported. Run `meshwright status` to list the clusters and the reasons."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-unverified
      - alert: MeshwrightClusterDisconnected
        expr: max without (instance, pod) (meshwright_fleet_disconnected_clusters{longer_than="1h"}) > 0
        for: 5m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} clusters have been disconnected for more than an hour."
          description: "Disconnected clusters keep their last configuration. If your clusters are often offline, use longer_than=\"1d\" in this rule."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-offline
      - alert: MeshwrightManyClustersDisconnected
        # A single cluster doesn't point to a common cause, even if it is a large share of a small fleet.
        expr: |
          max without (instance, pod, longer_than) (meshwright_fleet_disconnected_clusters{longer_than="5m"} > 1)
            / sum without (instance, pod, connectivity) (meshwright_fleet_clusters) > 0.1
        for: 5m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of all clusters are disconnected."
          description: "Unless these clusters were switched off, look for a common cause, such as a network link."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-offline
      - alert: MeshwrightAllClustersDisconnected
        expr: |
          max without (instance, pod, longer_than) (meshwright_fleet_disconnected_clusters{longer_than="5m"} > 0)
            unless max without (instance, pod, connectivity) (meshwright_fleet_clusters{connectivity="Connected"} > 0)
        for: 5m
        keep_firing_for: 5m
        labels: { severity: critical }
        annotations:
          summary: "No cluster is connected to the hub."
          description: "The likely cause is the hub's network, DNS name or certificate. Meanwhile, no outage in a cluster raises an alert."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-offline
      - alert: MeshwrightConfigurationRejected
        expr: sum without (instance, pod) (increase(meshwright_xds_acks_total{result="nack"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "An istiod has rejected objects of type {{ $labels.type }}."
          description: "The istiod is still using the previous objects."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-istiod-rejects-a-configuration
      - alert: MeshwrightInstallerFails
        expr: max without (instance, pod) (meshwright_fleet_installers{state="Failed"}) > 0
        for: 15m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The agent or installer is failing to apply some objects in {{ $value }} clusters."
          description: "The other objects are up to date. Run `meshwright status` for the cluster to list the objects that failed."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-installer-fails
      - alert: MeshwrightObjectsNotUsed
        expr: max without (instance, pod) (meshwright_fleet_unused_objects) > 0
        for: 15m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Across the fleet, istiod is not using {{ $value }} objects as they were sent."
          description: "Run `meshwright status` to list the clusters, then run it for one cluster to see the objects and the reasons."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-istiod-does-not-use-an-object
      - alert: MeshwrightUpdatesPaused
        expr: max without (instance, pod) (meshwright_fleet_paused_clusters) > 0
        for: 1m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The agent has paused updates in {{ $value }} clusters."
          description: "These clusters keep an older configuration and receive no changes, including revocations. After a restore or a recovery, repeat the lost writes or run `meshwright cluster resume`."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-has-paused-updates
      - alert: MeshwrightRolloutPaused
        # Only a scrape with a role has the series that name the project and the group.
        expr: |
          max without (instance, pod) (meshwright_health_rollouts_needing_attention) > 0
            or ignoring (project, group) max without (instance, pod) (meshwright_rollouts_needing_attention) > 0
        labels: { severity: critical }
        annotations:
          summary: "The hub has paused {{ $value }} rollouts{{ with $labels.project }} of project {{ . }}{{ end }}{{ with $labels.group }} in group {{ . }}{{ end }}."
          description: "Calls may keep failing until someone aborts the rollout. Run `meshwright status` to see the reason."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-rollout-has-paused-itself
      - alert: MeshwrightRolloutFailed
        expr: |
          time() - max without (instance, pod) (meshwright_health_rollout_failure_timestamp_seconds) < 1800
            or ignoring (project) time() - max without (instance, pod) (meshwright_rollout_failure_timestamp_seconds > 0) < 1800
        labels: { severity: warning }
        annotations:
          summary: "A rollout{{ with $labels.project }} of project {{ . }}{{ end }} failed {{ $value | humanizeDuration }} ago, and the hub has reverted its change."
          description: "Your files may still contain the change. Run `meshwright rollout list` to find the rollout."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-rollout-was-rolled-back
      - alert: MeshwrightIntentProblem
        # Only a scrape with a role has the series that name the project and the problem.
        expr: |
          max without (instance, pod) (meshwright_health_problems) > 0
            or ignoring (project, problem) max without (instance, pod) (meshwright_snapshot_problems) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Intents{{ with $labels.project }} of project {{ . }}{{ end }} have {{ with $labels.problem }}the problem {{ . }}{{ else }}problems{{ end }}."
          description: "Run `meshwright status{{ with $labels.project }} project {{ . }}{{ end }}` to find the affected clusters."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-intent-is-incomplete
      - alert: MeshwrightDNSNotPublished
        expr: sum without (instance, pod, state) (meshwright_dnsupdate_names{state!="published"}) > 0
        for: 15m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} names in DNS zone {{ $labels.zone }} are out of date."
          description: "Clients outside the mesh may fail to resolve these services, or may use stale addresses."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-external-name-is-not-published
      - alert: MeshwrightGeneratorFails
        expr: max without (instance, pod) (meshwright_generator_failing_clusters) > 0
        for: 15m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "External generator {{ $labels.generator }} is not returning a valid response for {{ $value }} clusters."
          description: "These clusters keep the objects from the generator's last valid response."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-external-generator-fails
      - alert: MeshwrightUnknownCluster
        expr: sum without (instance, pod) (meshwright_xds_waiting_streams) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} istiod connections are waiting and not receiving any configuration."
          description: "The istiods are dialing a host name that no cluster record lists, or their cluster has reached its connection limit."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-cluster-is-offline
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
          summary: "{{ $value | humanizePercentage }} of REST requests are failing with a 5xx status."
          description: "API clients are receiving errors because Meshwright is unavailable or has an internal error."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#rest-requests-fail-with-5xx
      - alert: MeshwrightDiskAlmostFull
        expr: meshwright_raftstore_disk_free_bytes < 512 * 2^20 + 4 * meshwright_raftstore_snapshot_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B left."
          description: "The node needs room for its next snapshot, and for a log of three times that size."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-disk-is-full-or-slow
      - alert: MeshwrightDiskFull
        expr: meshwright_raftstore_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full."
          description: "This node rejects writes until disk space is freed."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-disk-is-full-or-slow
      - alert: MeshwrightDiskSlow
        expr: histogram_quantile(0.99, rate(meshwright_raftstore_log_append_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Disk writes on {{ $labels.instance }} are taking {{ $value | humanizeDuration }}."
          description: "Every change waits until a majority of nodes have written it to disk. A node exits if its disk stalls for 10 seconds."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-disk-is-full-or-slow
      - alert: MeshwrightNoBackup
        expr: |
          max without (instance, pod) (meshwright_raftstore_backup_timestamp_seconds) == 0
            and sum without (instance, pod, connectivity) (max_over_time(meshwright_fleet_clusters[5m])) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The hub has clusters, but has never had a backup."
          description: "If the nodes lose their disks, the cluster records, credentials and CAs are lost."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#the-hub-has-no-backup
      - alert: MeshwrightBackupFails
        expr: sum without (instance, pod) (increase(meshwright_raftstore_backup_failures_total[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "Scheduled backups are failing."
          description: "Meshwright retries every minute."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#backups-fail
      - alert: MeshwrightBackupOld
        expr: time() - max without (instance, pod) (meshwright_raftstore_backup_timestamp_seconds > 0) > 2 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The newest backup is {{ $value | humanizeDuration }} old."
          description: "Change the threshold of this rule if you take backups less often than once a day."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#backups-fail
      - alert: MeshwrightCertificateExpires
        expr: min without (instance, pod) (meshwright_certificate_expiration_timestamp_seconds and meshwright_certificate_overdue_renewals > 0) - time()
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The first {{ $labels.credential }} certificate expires in {{ $value | humanizeDuration }}."
          description: "Its renewal is overdue. Run `meshwright status` to list such certificates."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#a-certificate-is-about-to-expire
