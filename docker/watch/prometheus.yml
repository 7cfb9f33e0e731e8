# To try it on one machine: prometheus --config.file=prometheus.yml --web.listen-address=127.0.0.1:9090
# In your own Prometheus, add the job and the rules.
global: { scrape_interval: 15s, evaluation_interval: 15s }
rule_files: [flatline.rules.yml]
scrape_configs:
  - job_name: flatline
    static_configs: [{ targets: ['127.0.0.1:9464'] }]
