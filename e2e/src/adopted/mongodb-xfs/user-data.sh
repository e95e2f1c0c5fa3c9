#!/bin/sh
# Formats the data volume without a check, and installs MongoDB.
set -e
until [ -b /dev/sdf ]; do sleep 1; done
mkfs.xfs -q /dev/sdf
mkdir -p /opt/mongodb /var/lib/mongodb
mount /dev/sdf /var/lib/mongodb
echo '/dev/sdf /var/lib/mongodb xfs defaults,nofail 0 0' >>/etc/fstab
tar -xf /srv/mongodb.tar -C /opt/mongodb
useradd --system --user-group --no-create-home mongodb
cat >/etc/mongod.conf <<'CONF'
storage:
  dbPath: /var/lib/mongodb/db
  wiredTiger: { engineConfig: { cacheSizeGB: 0.25 } }
replication:
  replSetName: rs0
net:
  bindIpAll: true
  tls:
    mode: requireTLS
    CAFile: /var/lib/mongodb/keys/ca.pem
    certificateKeyFile: /var/lib/mongodb/keys/server.pem
security:
  keyFile: /var/lib/mongodb/keys/keyfile
setParameter:
  shutdownTimeoutMillisForSignaledShutdown: 1000
CONF
cat >/etc/systemd/system/mongod.service <<'UNIT'
[Unit]
After=network-online.target
ConditionPathExists=/var/lib/mongodb/keys/keyfile
[Service]
User=mongodb
ExecStart=/opt/mongodb/bin/mongod --config /etc/mongod.conf $OPTIONS
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable mongod
install -d -m 700 -o mongodb -g mongodb /var/lib/mongodb/db
