#!/bin/sh
until [ -b /dev/sdf ]; do sleep 1; done
blkid /dev/sdf || mkfs.ext4 -q -L cassandra-data /dev/sdf
mountpoint -q /var/lib/cassandra || mount /dev/sdf /var/lib/cassandra
chown cassandra: /var/lib/cassandra
cat >/etc/cassandra/cassandra.yaml <<'YAML'
cluster_name: Shop
num_tokens: 256
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
listen_address: ${address}
rpc_address: ${address}
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters: [{ seeds: '${join(",", values(addresses))}' }]
commitlog_sync: periodic
commitlog_sync_period: 10000ms
authenticator: PasswordAuthenticator
authorizer: CassandraAuthorizer
YAML
systemctl start --no-block cassandra
