# Consul accepts the settings of the cluster definition.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
jq -n --arg data "$work/data" '{ server: true, data_dir: $data, bind_addr: "127.0.0.1" }' >"$work/consul.json"
/usr/local/bin/consul validate "$work/consul.json" /usr/lib/moult/settings.json ||
  { echo "Consul $MOULT_SOURCE_CONSUL_VERSION rejects service.settings"; exit 1; }
