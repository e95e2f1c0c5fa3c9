# Exits with 3 if applications can change or create Moult's marker.
acl=$(/usr/lib/moult/run-as "$MOULT_SERVICE" \
  /usr/local/bin/zookeeper-cli "$MOULT_CONFIG/admin.jaas" "$MOULT_SECRETS/ca.pem" -server "$MOULT_ADDRESS:2281" getAcl /moult 2>&1) || true
case $acl in
*"'sasl,'admin"*) exit 0 ;;
*"'world,'anyone"* | *'Node does not exist'*) exit 3 ;;
*) exit 1 ;;
esac
