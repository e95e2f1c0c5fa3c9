#!/bin/sh
set -eu
. /etc/environment
address=$(hostname -I | cut -d' ' -f1)
cat >/etc/vault.hcl <<SETTINGS
disable_mlock = true
api_addr      = "http://$address:8200"
cluster_addr  = "https://$address:8201"
listener "tcp" {
  address     = "0.0.0.0:8200"
  tls_disable = true
}
storage "raft" {
  path = "/srv/service/data"
  retry_join {
    auto_join        = "provider=aws region=$AWS_REGION endpoint=$AWS_ENDPOINT_URL tag_key=Role tag_value=vault"
    auto_join_scheme = "http"
  }
}
seal "awskms" {
  kms_key_id = "${seal_key}"
  endpoint   = "$AWS_ENDPOINT_URL"
}
SETTINGS
systemctl start --no-block vault
