#!/bin/sh
cat >/etc/default/etcd <<SETTINGS
ETCD_NAME=etcd-${name}
ETCD_DATA_DIR=/data/etcd
ETCD_LISTEN_CLIENT_URLS=https://${address}:2379,https://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=https://${address}:2379
ETCD_LISTEN_PEER_URLS=http://${address}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${address}:2380
ETCD_INITIAL_CLUSTER=${join(",", [for node, at in addresses : "etcd-${node}=http://${at}:2380"])}
ETCD_CERT_FILE=/data/keys/etcd.pem
ETCD_KEY_FILE=/data/keys/etcd.pem
ETCD_TRUSTED_CA_FILE=/data/keys/ca.pem
ETCD_CLIENT_CERT_AUTH=true
SETTINGS
cat >/etc/patroni/patroni.yml <<SETTINGS
scope: shop
name: db.${name}
restapi:
  listen: ${address}:8008
  connect_address: ${address}:8008
etcd3:
  hosts: ${join(",", [for at in addresses : "${at}:2379"])}
  protocol: https
  cacert: /data/keys/ca.pem
  cert: /data/keys/patroni.pem
bootstrap:
  dcs:
    postgresql:
      use_pg_rewind: true
      parameters: { shared_buffers: 32MB, max_wal_size: 128MB, wal_level: logical }
  initdb: [{ encoding: UTF8 }, { locale: C.UTF-8 }, data-checksums]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${address}:5432
  data_dir: /data/postgres
  bin_dir: /usr/lib/postgresql/15/bin
  basebackup: [{ checkpoint: fast }]
  parameters: { unix_socket_directories: /tmp }
  pg_hba:
    - local all postgres peer
    - host replication replicator all scram-sha-256
    - host all all all scram-sha-256
watchdog: { mode: 'off' }
SETTINGS
until [ -b /dev/sdf ]; do sleep 1; done
blkid /dev/sdf || mkfs.ext4 -q -L patroni-data /dev/sdf
mountpoint -q /data || mount /dev/sdf /data
install -d -m 700 -o etcd -g etcd /data/etcd
install -d -m 700 -o postgres -g postgres /data/postgres
systemctl start --no-block etcd patroni
