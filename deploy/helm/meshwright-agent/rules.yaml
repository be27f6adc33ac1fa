# Prometheus alerts for agents. Each alert links to its troubleshooting section. The tests are in
# deploy/monitoring/agent/rules_test.yaml; run them with `make test-alerts`.
groups:
  - name: meshwright-agents
    rules:
      - alert: MeshwrightAgentDown
        expr: absent(meshwright_agent_certificate_expiration_timestamp_seconds)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot reach any Meshwright agent."
          description: "No metrics have arrived for 5 minutes. Running istiods keep their configuration, but a newly started istiod will not become ready."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-does-not-become-ready
      - alert: MeshwrightAgentNotReady
        expr: |
          (meshwright_agent_connected unless meshwright_agent_revision)
            or meshwright_agent_certificate_expiration_timestamp_seconds == 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "Agent {{ $labels.instance }} has no configuration for its istiods."
          description: "The agent has not joined, or no hub has responded since it joined. A newly started istiod will not become ready."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-does-not-become-ready
      - alert: MeshwrightAgentDisconnected
        expr: meshwright_agent_connected == 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The agent in cluster {{ $labels.cluster }} has been unable to reach the hub for an hour."
          description: "The cluster keeps its last configuration. If your clusters are often offline, increase the `for` duration of this rule."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-cant-reach-the-hub
      - alert: MeshwrightAgentCertificateExpires
        expr: (meshwright_agent_certificate_expiration_timestamp_seconds > 0) - time() < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of agent {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "The agent has been trying to renew its certificate for weeks. If the certificate expires, the agent will need a new join token."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-cant-reach-the-hub
      - alert: MeshwrightAgentUpdatesPaused
        expr: meshwright_agent_updates_paused == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The agent in cluster {{ $labels.cluster }} has paused updates."
          description: "The hub's store was replaced or has lost writes, or the agent cannot verify the update. The cluster receives no changes, including revocations."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-has-paused-updates
      - alert: MeshwrightAgentRepairs
        expr: increase(meshwright_agent_repairs_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Agent {{ $labels.instance }} has repaired objects that were modified directly in the cluster."
          description: "Run `meshwright status` for the cluster to list the objects and the tools that modified them."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-object-was-repaired
      - alert: MeshwrightAgentRefusesFile
        # The agent reads the file only at startup, so the counter is relevant only shortly afterward.
        expr: meshwright_agent_refused_files_total > 0 and time() - process_start_time_seconds < 3600
        labels: { severity: warning }
        annotations:
          summary: "Agent {{ $labels.instance }} cannot use its stored configuration."
          description: "The agent must fetch its configuration from the hub again. Until the hub responds, istiod receives no configuration."
          runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-cant-use-its-stored-configuration
