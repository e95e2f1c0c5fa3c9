# Writes the configuration of a node that is both controller and broker.
#
#   port  listener    for                             authentication
#   9092  CLIENT      applications                    TLS and SASL/SCRAM; in an older cluster also SASL/PLAIN, as the user app
#   9093  CONTROLLER  the metadata quorum             mutual TLS, as the super user node
#   9094  INTERNAL    replication, and Moult's calls  mutual TLS, as the super user node

if [ "$(echo "$MOULT_MEMBERS" | wc -w)" -lt 3 ]; then
  echo 'Kafka needs at least 3 nodes, because every partition has 3 replicas'
  exit 1
fi

controllers=
for address in $MOULT_MEMBERS; do
  controllers=${controllers:+$controllers,}$address:9093
done

# A node has this password only while its cluster has the shared login.
mechanisms=SCRAM-SHA-512
shared_login=
if [ -e "$MOULT_SECRETS/APP_PASSWORD" ]; then
  read -r password <"$MOULT_SECRETS/APP_PASSWORD" || [ -n "$password" ]
  mechanisms=$mechanisms,PLAIN
  shared_login="listener.name.client.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_app=\"$password\";"
fi

tls="ssl.keystore.type=PEM
ssl.keystore.location=$MOULT_SECRETS/node.pem
ssl.truststore.type=PEM
ssl.truststore.location=$MOULT_SECRETS/ca.pem"

# In a properties file, a backslash is an escape character and a line break ends the value.
settings=$(jq -r 'to_entries[] | "\(.key)=\(.value | tostring | gsub("\\\\"; "\\\\") | gsub("\n"; "\\n") | gsub("\r"; "\\r"))"' "$MOULT_SETTINGS")

# Of two lines with the same key, the later one counts. So service.settings replace only the defaults above them.
cat >"$MOULT_CONFIG/server.properties" <<END
default.replication.factor=3
broker.rack=$MOULT_ZONE

$settings

process.roles=broker,controller
node.id=$MOULT_NODE_ID
log.dirs=$MOULT_DATA
min.insync.replicas=2
controller.quorum.bootstrap.servers=$controllers

listeners=CLIENT://0.0.0.0:9092,CONTROLLER://$MOULT_ADDRESS:9093,INTERNAL://$MOULT_ADDRESS:9094
advertised.listeners=CLIENT://$MOULT_ADDRESS:9092,CONTROLLER://$MOULT_ADDRESS:9093,INTERNAL://$MOULT_ADDRESS:9094
listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:SSL,INTERNAL:SSL
controller.listener.names=CONTROLLER
inter.broker.listener.name=INTERNAL

$tls
listener.name.controller.ssl.client.auth=required
listener.name.internal.ssl.client.auth=required
# The cluster's CA signs only the certificates of its nodes.
ssl.principal.mapping.rules=RULE:^.*\$/node/

sasl.enabled.mechanisms=$mechanisms
listener.name.client.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
$shared_login
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:node
END

cat >"$MOULT_CONFIG/client.properties" <<END
bootstrap.servers=$MOULT_ADDRESS:9094
security.protocol=SSL
$tls
END

# Every node derives the same ID from the stored seed. Kafka's IDs are 16 bytes in Base64, so they have 22 characters and may end with A.
echo "$(sha256sum <"$MOULT_SECRETS/CLUSTER_SEED" | cut -c 1-21)A" >"$MOULT_CONFIG/cluster-id"
