# Installs Cassandra with the directories of Apache's packages. User data writes the configuration.
set -eu
export DEBIAN_FRONTEND=noninteractive
mkdir -p /opt/cassandra/lib /etc/cassandra /var/lib/cassandra /usr/share/man/man1
apt-get -q update
apt-get -q install -y --no-install-recommends openjdk-17-jre-headless
if [ "$MOULT_SOURCE_CASSANDRA_KIND" = maven ]; then
  tar -xf "$MOULT_SOURCE_CASSANDRA_FILE" -C /opt/cassandra/lib --no-same-owner
else
  tar -xzf "$MOULT_SOURCE_CASSANDRA_FILE" -C /opt/cassandra --strip-components=1 --no-same-owner
fi
chmod -R u=rwX,go=rX /opt/cassandra
useradd --system --user-group --no-create-home cassandra
echo 'LABEL=cassandra-data /var/lib/cassandra ext4 defaults,nofail,x-systemd.device-timeout=20s 0 2' >>/etc/fstab
{
  echo "-Xmx768m -XX:TieredStopAtLevel=1 -javaagent:$(ls /opt/cassandra/lib/jamm-*.jar)"
  for package in java.io java.lang java.lang.reflect java.net java.nio java.util java.util.concurrent java.util.concurrent.atomic \
    jdk.internal.misc jdk.internal.ref sun.nio.ch; do echo "--add-opens=java.base/$package=ALL-UNNAMED"; done
  for package in java.management.rmi/com.sun.jmx.remote.internal.rmi java.rmi/sun.rmi.registry java.rmi/sun.rmi.server; do
    echo "--add-opens=$package=ALL-UNNAMED"
  done
  echo '-Dcassandra-foreground=yes -Dcassandra.jmx.local.port=7199 -Dcassandra.storagedir=/var/lib/cassandra -Djava.net.preferIPv4Stack=true'
  echo '-Dcassandra.config=file:///etc/cassandra/cassandra.yaml -Dlogback.configurationFile=/etc/cassandra/logback.xml'
} >/etc/cassandra/jvm.options
cat >/etc/cassandra/logback.xml <<'XML'
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%level %msg%n</pattern></encoder></appender>
  <root level="INFO"><appender-ref ref="out" /></root>
</configuration>
XML
cat >/usr/local/bin/nodetool <<'SH'
#!/bin/sh
exec java @/etc/cassandra/jvm.options -cp '/opt/cassandra/lib/*' org.apache.cassandra.tools.NodeTool "$@"
SH
chmod +x /usr/local/bin/nodetool
cat >/etc/systemd/system/cassandra.service <<'UNIT'
[Unit]
After=network-online.target
RequiresMountsFor=/var/lib/cassandra
ConditionPathExists=/etc/cassandra/cassandra.yaml
[Service]
User=cassandra
ExecStart=/usr/bin/java @/etc/cassandra/jvm.options -cp /opt/cassandra/lib/* org.apache.cassandra.service.CassandraDaemon
SuccessExitStatus=143
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable cassandra
