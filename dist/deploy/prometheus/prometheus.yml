global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: ridgeline
    metrics_path: /q/metrics
    # With authentication, use the token of a user without roles:
    # scheme: https
    # authorization: {credentials_file: ridgeline.token}
    static_configs:
      - targets: [n1:9000, n2:9000, n3:9000]
