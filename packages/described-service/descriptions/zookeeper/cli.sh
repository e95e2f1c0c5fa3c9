# Runs ZooKeeper's client against this node's member. The first argument is the node's address.
address=$1
shift
[ -n "${MOULT_CONFIG:-}" ] || exec zkCli.sh -server "$address:2181" "$@"

# On a node that Moult created, the service's user owns the login file, so root must not read it.
exec /usr/lib/moult/run-as "$MOULT_SERVICE" \
  zookeeper-cli "$MOULT_CONFIG/admin.jaas" "$MOULT_SECRETS/ca.pem" -server "$address:2281" "$@"
