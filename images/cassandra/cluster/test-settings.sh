# Starts Cassandra with a node's configuration, including the settings of the cluster definition, on temporary data and secrets.
set -eu
. /usr/lib/moult/service.sh

work=$(mktemp -d /var/tmp/cassandra.XXXXXX)
server=
trap '[ -z "$server" ] || kill "$server" 2>/dev/null || :; wait; rm -rf "$work" "$cassandra_run"' EXIT
secrets=$cassandra_run/secrets
install -d -m 750 -g cassandra "$cassandra_run" "$secrets"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$secrets/server-test" -out "$secrets/ca" 2>/dev/null
cat "$secrets/ca" >>"$secrets/server-test"
echo '{"cluster": "test", "rack": "test", "seeds": ["127.0.0.1"], "tokens": ["0"]}' >"$secrets/ring-test"
write_config test 127.0.0.1 "$work"
[ ! -e /usr/lib/moult/settings.json ] || /usr/lib/moult/apply-settings
chown -R cassandra "$work" "$cassandra_run"

timeout 240 setpriv --reuid=cassandra --regid=cassandra --clear-groups \
  env JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -Dcassandra.skip_wait_for_gossip_to_settle=0' /usr/lib/moult/cassandra-run >"$work/log" 2>&1 &
server=$!
until grep -q 'Startup complete' "$work/log"; do
  if ! kill -0 "$server" 2>/dev/null; then
    echo "Cassandra does not start; check service.settings: $(grep -E 'ERROR|Exception' "$work/log" | head -n 2 | tr '\n' ' ')"
    exit 1
  fi
  sleep 0.5
done
nodetool upgradesstables system
