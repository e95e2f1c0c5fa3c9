# etcd knows every setting of the cluster definition, and starts with a node's merged configuration.
set -eu
settings=/usr/lib/moult/settings.json
# etcd ignores unknown keys in its configuration file. The known ones are in the binary, as tags of Go struct fields.
keys=$(jq -r 'keys[]' "$settings")
for key in $keys; do
  grep -qaF -e "json:\"$key\"" -e "json:\"$key," /usr/local/bin/etcd ||
    { echo "service.settings.$key is not a setting of etcd $MOULT_SOURCE_ETCD_VERSION"; exit 1; }
done

/usr/lib/moult/as-test-node <<'END'
for name in peer-ca client-ca; do cp certificate.pem "ahead/$name"; done
for name in peer-test server-test; do cp test.pem "ahead/$name"; done
/usr/lib/moult/etcd-configure
/usr/lib/moult/apply-settings
timeout 60 setpriv --reuid=etcd --regid=etcd --init-groups /usr/local/bin/etcd --config-file=/run/etcd/config.json >log 2>&1 &
server=$!
trap 'kill "$server" 2>/dev/null || :; wait' EXIT
until curl -fs --noproxy '*' --max-time 2 -o /dev/null http://127.0.0.1:2381/health; do
  kill -0 "$server" 2>/dev/null || { echo 'etcd does not start with service.settings:'; tail -n 5 log; exit 1; }
  sleep 0.2
done
END
