#!/bin/sh
until [ -b /dev/sdf ]; do sleep 1; done
blkid /dev/sdf || mkfs.ext4 -q -L kafka-data /dev/sdf
mountpoint -q /srv/kafka || mount /dev/sdf /srv/kafka
login='org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${token}"'
cat >/etc/kafka/moult.properties <<CONF
security.protocol=SASL_PLAINTEXT
sasl.mechanism=PLAIN
sasl.jaas.config=$login;
CONF
%{ if role != "client" ~}
cat >/etc/kafka/${role}.properties <<CONF
process.roles=${role}
node.id=${number}
log.dirs=/srv/kafka/${role}
controller.quorum.voters=${join(",", [for name, node in nodes : "${node.number}@${addresses[name]}:9093" if node.role == "controller"])}
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,CLIENT:SASL_PLAINTEXT
listeners=${role == "broker" ? "CLIENT://${address}:9092" : "CONTROLLER://${address}:9093"}
inter.broker.listener.name=CLIENT
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
listener.name.client.plain.sasl.jaas.config=$login user_admin="${token}";
%{ if role == "broker" ~}
min.insync.replicas=2
%{ endif ~}
offsets.topic.num.partitions=3
log.cleaner.dedupe.buffer.size=2097152
CONF
if [ ! -d /srv/kafka/${role} ]; then
  kafka-run-class kafka.tools.StorageTool format -c /etc/kafka/${role}.properties -t bW91bHQta2Fma2EtdGVzdA
  chown -R kafka: /srv/kafka/${role}
fi
systemctl start --no-block kafka-${role}
%{ endif ~}
