# A Prometheus configuration for the node that `make run` starts. For real nodes,
# list the --rest-addr of each, or the DNS name that resolves to all of them.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - rules.yaml
scrape_configs:
  - job_name: meshwright
    static_configs:
      - targets: [127.0.0.1:9018]
