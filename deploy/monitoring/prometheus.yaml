# A Prometheus configuration for the node that `make run` starts. In production, list each node's
# --rest-addr, or a DNS name that resolves to all nodes.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - rules.yaml
scrape_configs:
  - job_name: meshwright
    static_configs:
      - targets: [127.0.0.1:9018]
