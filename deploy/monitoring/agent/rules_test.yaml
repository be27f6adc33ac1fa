# Tests for rules.yaml. Run them with `make test-alerts`.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: healthy agents and short outages raise no alert
    interval: 1m
    input_series:
      - { series: 'meshwright_agent_connected{instance="a", cluster="edge/shop-1"}', values: 1x20 0x40 1x60 }
      - { series: 'meshwright_agent_revision{instance="a", cluster="edge/shop-1"}', values: 7x120 }
      - { series: 'meshwright_agent_updates_paused{instance="a", cluster="edge/shop-1"}', values: 0x30 1x2 0x90 }
      - { series: 'meshwright_agent_refused_files_total{instance="a"}', values: 0x120 }
      - { series: 'meshwright_agent_repairs_total{instance="a"}', values: 3x120 }
      - { series: 'process_start_time_seconds{instance="a"}', values: 0x120 }
      - { series: 'meshwright_agent_certificate_expiration_timestamp_seconds{instance="a"}', values: 5184000x120 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 34m, exp_samples: [] }
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 60m, exp_samples: [] }
      - { expr: 'ALERTS', eval_time: 2h, exp_samples: [] }

  - name: each failure raises its alert
    interval: 1m
    input_series:
      - { series: 'meshwright_agent_connected{instance="a", cluster="edge/shop-1"}', values: 0x120 }
      - { series: 'meshwright_agent_updates_paused{instance="b", cluster="edge/shop-2"}', values: 1x120 }
      - { series: 'meshwright_agent_refused_files_total{instance="a"}', values: 1x120 }
      - { series: 'meshwright_agent_repairs_total{instance="b"}', values: 0x60 1x60 }
      - { series: 'process_start_time_seconds{instance="a"}', values: 3600x120 }
      - { series: 'meshwright_agent_certificate_expiration_timestamp_seconds{instance="a"}', values: 266400x120 }
      - { series: 'meshwright_agent_certificate_expiration_timestamp_seconds{instance="c"}', values: 0x120 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="MeshwrightAgentCertificateExpires", instance="a"}', value: 1 }
          - { labels: '{alertname="MeshwrightAgentDisconnected", instance="a"}', value: 1 }
          - { labels: '{alertname="MeshwrightAgentUpdatesPaused", instance="b"}', value: 1 }
          - { labels: '{alertname="MeshwrightAgentNotReady", instance="a"}', value: 1 }
          - { labels: '{alertname="MeshwrightAgentNotReady", instance="c"}', value: 1 }
          - { labels: '{alertname="MeshwrightAgentRefusesFile", instance="a"}', value: 1 }
          - { labels: '{alertname="MeshwrightAgentRepairs", instance="b"}', value: 1 }
    alert_rule_test:
      - alertname: MeshwrightAgentCertificateExpires
        eval_time: 2h
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: The certificate of agent a expires in 3d 0h 0m 0s.
              description: The agent has been trying to renew its certificate for weeks. If the certificate expires, the agent will need a new join token.
              runbook_url: https://github.com/meshwright/meshwright/blob/main/docs/tasks/troubleshooting.md#an-agent-cant-reach-the-hub

  - name: no agent is reachable
    interval: 1m
    promql_expr_test:
      - expr: ALERTS
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertname="MeshwrightAgentDown", alertstate="firing", severity="critical"}', value: 1 }
