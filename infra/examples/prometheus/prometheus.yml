# Scrapes the members of Moult's clusters. Keep the jobs that you need, and set their region, environment and cluster.
# Prometheus needs the permissions ec2:DescribeInstances and ec2:DescribeAvailabilityZones.
rule_files: [alerts.yml]

scrape_configs:
  - job_name: moult-etcd
    ec2_sd_configs:
      - region: eu-west-1
        filters:
          - { name: 'tag:moult:environment', values: [prod] }
          - { name: 'tag:moult:cluster', values: [etcd] }
    relabel_configs:
      - {
          source_labels: [__meta_ec2_tag_moult_service_address],
          target_label: __address__,
          replacement: '$1:2381',
        }
      # During an upgrade, two instances stand for one node. With equal labels, they are one target.
      - &environment { source_labels: [__meta_ec2_tag_moult_environment], target_label: environment }
      - &cluster { source_labels: [__meta_ec2_tag_moult_cluster], target_label: cluster }
      - &node { source_labels: [__meta_ec2_tag_moult_node], target_label: node }

  # Patroni's metrics.
  - job_name: moult-postgres
    scheme: https
    tls_config: { ca_file: postgres/ca.pem }
    ec2_sd_configs:
      - region: eu-west-1
        filters:
          - { name: 'tag:moult:environment', values: [prod] }
          - { name: 'tag:moult:cluster', values: [postgres] }
    relabel_configs:
      - {
          source_labels: [__meta_ec2_tag_moult_service_address],
          target_label: __address__,
          replacement: '$1:8008',
        }
      - *environment
      - *cluster
      - *node

  - job_name: moult-consul
    scheme: https
    metrics_path: /v1/agent/metrics
    params: { format: [prometheus] }
    tls_config: { ca_file: consul/ca.pem }
    authorization: { credentials_file: consul/token }
    ec2_sd_configs:
      - region: eu-west-1
        filters:
          - { name: 'tag:moult:environment', values: [prod] }
          - { name: 'tag:moult:cluster', values: [consul] }
    relabel_configs:
      - {
          source_labels: [__meta_ec2_tag_moult_service_address],
          target_label: __address__,
          replacement: '$1:8501',
        }
      - *environment
      - *cluster
      - *node

  # The JMX exporter, which also serves Cassandra and ZooKeeper.
  - job_name: moult-kafka
    ec2_sd_configs:
      - region: eu-west-1
        filters:
          - { name: 'tag:moult:environment', values: [prod] }
          - { name: 'tag:moult:cluster', values: [kafka] }
    relabel_configs:
      - {
          source_labels: [__meta_ec2_tag_moult_service_address],
          target_label: __address__,
          replacement: '$1:9404',
        }
      - *environment
      - *cluster
      - *node
