# Writes the server's configuration. The passwords stay in memory, like $MOULT_CONFIG.
route_password=$(cat "$MOULT_SECRETS/ROUTE_PASSWORD")

routes=
for address in $MOULT_MEMBERS; do
  routes="$routes \"nats-route://route:$route_password@$address:6222\","
done

# By default, a write is flushed to disk up to two minutes after its acknowledgement.
case $MOULT_SERVICE_VERSION in
  2.9.*) flush= ;; # This series has no such setting.
  *) flush='sync_interval: always' ;;
esac

certificate="cert_file: \"$MOULT_SECRETS/node.crt\", key_file: \"$MOULT_SECRETS/node.key\""

cat >"$MOULT_CONFIG/nats.conf" <<EOF
# JetStream derives a peer's id from its name, and Moult finds a node by its address.
server_name: "$MOULT_ADDRESS"
listen: "$MOULT_ADDRESS:4222"
tls { $certificate }

# A stopping server closes its clients within this time, which is the shortest that NATS allows.
lame_duck_duration: 30s
lame_duck_grace_period: 2s

# The monitoring API has no authentication.
http: "127.0.0.1:8222"

jetstream {
  store_dir: "$MOULT_DATA"
  $flush
}

# Applications cannot reach Moult's marker or the system account.
accounts {
  APP {
    jetstream: enabled
    users: [{ user: app, password: "$(cat "$MOULT_SECRETS/APP_PASSWORD")" }]
  }
  MOULT {
    jetstream: enabled
    users: [{ user: marker, password: "$(cat "$MOULT_SECRETS/MARKER_PASSWORD")" }]
  }
  SYS {
    users: [{ user: system, password: "$(cat "$MOULT_SECRETS/SYSTEM_PASSWORD")" }]
  }
}
system_account: SYS

cluster {
  name: "$MOULT_CLUSTER"
  listen: "$MOULT_ADDRESS:6222"
  authorization { user: route, password: "$route_password" }
  tls { $certificate, ca_file: "$MOULT_SECRETS/ca.pem" }
  routes: [$routes]
}
EOF
