# Writes zoo.cfg and the logins. Members authenticate each other by certificate, and clients log in with SASL over TLS.

# The id is written at every start, because a restored node has a copy of another member's data.
echo "$MOULT_NODE_ID" >"$MOULT_DATA/myid"

# In a properties file, a backslash is an escape character and a line break ends the value.
settings=$(jq -r 'to_entries[] | "\(.key)=\(.value | tostring | gsub("\\\\"; "\\\\") | gsub("\n"; "\\n") | gsub("\r"; "\\r"))"' "$MOULT_SETTINGS")

# Of two lines with the same key, the later one counts. So service.settings replace only the defaults above them.
{
  cat <<END
initLimit=30
autopurge.purgeInterval=1
autopurge.snapRetainCount=5

$settings

dataDir=$MOULT_DATA
tickTime=2000
syncLimit=5
# A member without data must not vote, unless the file "initialize" says that the ensemble is new.
db.autocreate=false

secureClientPort=2281
serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
ssl.clientAuth=none
sslQuorum=true
authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
enforce.auth.enabled=true
enforce.auth.schemes=sasl
superUser=admin

# The AdminServer has no login, so it listens on loopback, and can neither read nor replace the data.
admin.serverAddress=127.0.0.1
admin.snapshot.enabled=false
admin.restore.enabled=false
END
  for prefix in ssl ssl.quorum; do
    echo "$prefix.keyStore.location=$MOULT_SECRETS/node.pem"
    echo "$prefix.keyStore.type=PEM"
    echo "$prefix.trustStore.location=$MOULT_SECRETS/ca.pem"
    echo "$prefix.trustStore.type=PEM"
  done
  id=0
  for address in $MOULT_MEMBERS; do
    id=$((id + 1))
    echo "server.$id=$address:2888:3888"
  done
} >"$MOULT_CONFIG/zoo.cfg"

module=org.apache.zookeeper.server.auth.DigestLoginModule
cat >"$MOULT_CONFIG/server.jaas" <<END
Server {
  $module required
  user_admin="$(cat "$MOULT_SECRETS/ADMIN_PASSWORD")"
  user_application="$(cat "$MOULT_SECRETS/APPLICATION_PASSWORD")";
};
END
cat >"$MOULT_CONFIG/admin.jaas" <<END
Client {
  $module required username="admin" password="$(cat "$MOULT_SECRETS/ADMIN_PASSWORD")";
};
END
