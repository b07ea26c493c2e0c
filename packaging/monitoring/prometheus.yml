# An example for Prometheus: how it reads a hearth cluster. docs/operate/monitoring.md explains each step.
global:
  scrape_interval: 30s
  evaluation_interval: 30s

rule_files:
  - alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["localhost:9093"]

scrape_configs:
  - job_name: hearth
    scheme: https
    authorization:
      credentials_file: hearth-token
    tls_config:
      ca_file: hearth-authority.pem
      # The certificate of every node is valid for this name, whatever name or address stands in `targets`.
      server_name: localhost
    static_configs:
      # All nodes. The rules and the dashboard tell clusters apart by the label `cluster`.
      - targets: ["10.0.0.1:7400", "10.0.0.2:7400", "10.0.0.3:7400"]
        labels:
          cluster: north
