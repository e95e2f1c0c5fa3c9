# The settings of Prometheus's JMX exporter, for Kafka, Cassandra and ZooKeeper.
lowercaseOutputName: true
includeObjectNames:
  - 'kafka.server:*'
  - 'kafka.controller:*'
  - 'org.apache.cassandra.metrics:*'
  - 'org.apache.ZooKeeperService:*'
# Cassandra has hundreds of metrics for each table and keyspace, which would make a scrape time out.
excludeObjectNames:
  - 'org.apache.cassandra.metrics:type=Table,*'
  - 'org.apache.cassandra.metrics:type=ColumnFamily,*'
  - 'org.apache.cassandra.metrics:type=Keyspace,*'
