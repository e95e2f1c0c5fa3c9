set -eu
# The data is on the root volume.
sed -i /service-data/d /etc/fstab
install -d -m 700 -o service -g service /srv/service/data
cat >/etc/systemd/system/vault.service <<'UNIT'
[Unit]
After=network-online.target
ConditionPathExists=/etc/vault.hcl
[Service]
User=service
EnvironmentFile=/etc/environment
ExecStart=/opt/conda/bin/vault server -config=/etc/vault.hcl
KillSignal=SIGINT
Restart=always
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable vault
