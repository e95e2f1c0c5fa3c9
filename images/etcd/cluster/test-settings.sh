# etcd knows every setting of the cluster definition, and starts with them.
set -eu
settings=/usr/lib/moult/settings.json
# etcd ignores unknown keys in its configuration file. The known ones are in the binary, as tags of Go struct fields.
keys=$(jq -r 'keys[]' "$settings")
for key in $keys; do
  grep -qaF -e "json:\"$key\"" -e "json:\"$key," /usr/local/bin/etcd ||
    { echo "service.settings.$key is not a setting of etcd $MOULT_SOURCE_ETCD_VERSION"; exit 1; }
done

work=$(mktemp -d)
url=http://127.0.0.1:23790
jq --arg data "$work/data" --arg url "$url" '{ logger: "zap" } + . + {
  "data-dir": $data, "listen-client-urls": $url, "advertise-client-urls": $url, "listen-peer-urls": "http://127.0.0.1:23800"
}' "$settings" >"$work/config.json"
timeout 60 /usr/local/bin/etcd --config-file="$work/config.json" >"$work/log" 2>&1 &
server=$!
trap 'kill "$server" 2>/dev/null || :; wait; rm -rf "$work"' EXIT
until curl -fs --noproxy '*' --max-time 2 -o /dev/null "$url/health"; do
  kill -0 "$server" 2>/dev/null || { echo 'etcd does not start with service.settings:'; tail -n 5 "$work/log"; exit 1; }
  sleep 0.2
done
