# Runs ZooKeeper's client against this node's member. The arguments are the node's address, "read" or "write", and those of the client.
address=$1
call=$2
shift 2

# Safety rule: zkCli.sh runs as the server's user, who may own that script and the files that it reads. Descriptor 3 is this script.
if [ -z "${MOULT_CONFIG:-}" ]; then
  cd /
  exec setpriv --reuid "$MOULT_UNIT_USER" --regid "$(id -g "$MOULT_UNIT_USER")" --init-groups --no-new-privs -- \
    zkCli.sh -server "$address:2181" "$@" 3<&-
fi

# An ensemble that an older Moult created gets the protection of initialize.sh here.
print_commands() {
  [ "$call" != write ] || printf '%s\n' 'create /moult' 'create /moult/keep' 'setAcl /moult sasl:admin:cdrwa,world:anyone:r'
  cat
}

# On a node that Moult created, the service's user owns the login file, so root must not read it.
print_commands | /usr/lib/moult/run-as "$MOULT_SERVICE" \
  zookeeper-cli "$MOULT_CONFIG/admin.jaas" "$MOULT_SECRETS/ca.pem" -server "$address:2281" "$@" 3<&-
