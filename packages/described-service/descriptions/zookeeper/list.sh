# Prints the keys in one member's own copy, from which ZooKeeper answers reads.
login=$(mktemp)
trap 'rm "$login"' EXIT
cat >"$login" <<END
Client {
  org.apache.zookeeper.server.auth.DigestLoginModule required username="$MOULT_USER" password="$MOULT_PASSWORD";
};
END
children=$(zookeeper-cli "$login" "$MOULT_CA_FILE" -server "$MOULT_ADDRESS:2281" ls /rehearsal)
printf '%s\n' "$children" | grep '^\[' | tr -s '[], ' '\n'
