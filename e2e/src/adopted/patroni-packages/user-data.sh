#!/bin/sh
# Installs Patroni and etcd from Debian's packages. PostgreSQL's data is on the data volume, and etcd's on the root volume.
set -e
export DEBIAN_FRONTEND=noninteractive
until [ -b /dev/sdf ]; do sleep 1; done
blkid /dev/sdf || mkfs.ext4 -q /dev/sdf
mkdir -p /pgdata /etc/patroni
echo "UUID=$(blkid -s UUID -o value /dev/sdf) /pgdata ext4 defaults,noatime 0 2" >>/etc/fstab
mount /dev/sdf /pgdata
cat >/etc/default/etcd <<SETTINGS
ETCD_NAME=etcd-${name}
ETCD_DATA_DIR=/var/lib/etcd/default
ETCD_LISTEN_CLIENT_URLS=http://${address}:2379,http://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=http://${address}:2379
ETCD_LISTEN_PEER_URLS=http://${address}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${address}:2380
ETCD_INITIAL_CLUSTER=${join(",", [for node, at in addresses : "etcd-${node}=http://${at}:2380"])}
SETTINGS
echo 'create_main_cluster = false' >>/etc/postgresql-common/createcluster.conf
dpkg -i --force-confold /srv/packages/*.deb
install -d -m 700 -o postgres -g postgres /pgdata/15
# The test adds the passwords, and starts Patroni.
cat >/etc/patroni/template.yml <<SETTINGS
scope: shop
watchdog: { mode: 'off' }
name: ${name}
restapi:
  listen: ${address}:8008
  connect_address: ${address}:8008
etcd3:
  hosts: ${join(",", [for at in addresses : "${at}:2379"])}
bootstrap:
  dcs:
    postgresql:
      use_pg_rewind: true
      parameters: { shared_buffers: 32MB, max_wal_size: 128MB }
  initdb: [{ encoding: UTF8 }, { locale: C.UTF-8 }, data-checksums]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${address}:5432
  data_dir: /pgdata/15/main
  bin_dir: /usr/lib/postgresql/15/bin
  basebackup: [{ checkpoint: fast }]
  pg_hba:
    - local all postgres peer
    - host replication replicator all scram-sha-256
    - host all all all scram-sha-256
SETTINGS
systemctl enable etcd patroni
systemctl start --no-block etcd
