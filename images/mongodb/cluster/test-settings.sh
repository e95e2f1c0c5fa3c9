# Starts mongod with a node's configuration, including the settings of the cluster definition, on temporary data and secrets.
set -eu
. /usr/lib/moult/service.sh

work=$(mktemp -d /var/tmp/mongodb.XXXXXX)
server=
trap '[ -z "$server" ] || kill "$server" 2>/dev/null || :; wait; rm -rf "$work" "$mongodb_run"' EXIT
secrets=$mongodb_run/secrets
install -d -m 750 -g mongodb "$mongodb_run" "$secrets"
openssl rand -hex 32 >"$secrets/keyfile"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$secrets/server-test" -out "$secrets/ca" 2>/dev/null
cat "$secrets/ca" >>"$secrets/server-test"
write_config test test 127.0.0.1
[ ! -e /usr/lib/moult/settings.json ] || /usr/lib/moult/apply-settings
chown -R mongodb "$work" "$mongodb_run"

timeout 90 setpriv --reuid=mongodb --regid=mongodb --clear-groups env "$(cat "$mongodb_run/environment")" \
  /usr/local/bin/mongod --config "$mongodb_run/config.json" --dbpath "$work" >"$work/log" 2>&1 &
server=$!
# mongod completes a TLS handshake only after its startup.
until timeout 5 openssl s_client -connect 127.0.0.1:27017 -CAfile "$secrets/ca" -verify_return_error </dev/null >/dev/null 2>&1; do
  if ! kill -0 "$server" 2>/dev/null; then
    # Invalid options are reported in plain text, later errors as JSON with the severity E or F.
    reason=$(grep -E '^[^{]|"s":"[EF]"' "$work/log" | head -n 2 | tr '\n' ' ')
    echo "mongod does not start; check service.settings: $reason"
    exit 1
  fi
  sleep 0.2
done
