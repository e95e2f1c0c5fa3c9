# Installs mongod with a unit and a configuration like those of MongoDB's own packages.
set -eu
export DEBIAN_FRONTEND=noninteractive
mkdir -p /opt/mongodb /var/lib/mongodb
apt-get -q update
apt-get -q install -y --no-install-recommends libatomic1 libcurl4 unzip zstd
if [ "$MOULT_SOURCE_MONGODB_KIND" = conda ]; then
  env | sed -n 's/^MOULT_SOURCE_[A-Z0-9_]*_FILE=//p' | while read -r package; do
    unzip -p "$package" 'pkg-*.tar.zst' | tar -x --zstd -C /opt/mongodb --no-same-owner --exclude=include --exclude=bin/mongos
  done
else
  tar -xzf "$MOULT_SOURCE_MONGODB_FILE" -C /opt/mongodb --strip-components=1 --no-same-owner
fi
chmod -R u=rwX,go=rX /opt/mongodb
# The keys on the data volume belong to this number.
useradd --system --uid 880 --user-group --no-create-home mongodb
echo 'LABEL=mongodb-data /var/lib/mongodb ext4 defaults,nofail,x-systemd.device-timeout=20s 0 2' >>/etc/fstab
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
RequiresMountsFor=/var/lib/mongodb
ConditionPathExists=/var/lib/mongodb/keys/keyfile
[Service]
User=mongodb
ExecStart=/opt/mongodb/bin/mongod --config /etc/mongod.conf $OPTIONS
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable mongod
