# Installs ZooKeeper's jars, from Apache's archive or from Maven Central, and the command zookeeper-cli.

# ZooKeeper would ignore a size such as 4M.
if ! jq -e '.["jute.maxbuffer"] // 1 | tostring | test("^([1-9][0-9]{0,8}|0x[0-9a-fA-F]{1,7})$")' "$MOULT_SETTINGS" >/dev/null; then
  echo 'the setting jute.maxbuffer must be a number of bytes below 1000000000, such as 4194304'
  exit 1
fi

mkdir -p /usr/share/man/man1 /opt/zookeeper/lib /opt/zookeeper/conf
apt-get -q install -y --no-install-recommends default-jre-headless
case $MOULT_DOWNLOAD_KIND in
maven) tar -xf "$MOULT_DOWNLOAD" -C /opt/zookeeper/lib --no-same-owner ;;
*) tar -xzf "$MOULT_DOWNLOAD" -C /opt/zookeeper --no-same-owner --strip-components=1 --wildcards '*/lib/*.jar' ;;
esac
# With JLine, the client would not read plain lines from a pipe.
rm -f /opt/zookeeper/lib/jline-*.jar
chmod -R u=rwX,go=rX /opt/zookeeper

# Without a configuration, Logback would log every packet.
cat >/opt/zookeeper/conf/logback.xml <<'END'
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%-5level %logger{0}: %msg%n%ex{3}</pattern></encoder>
  </appender>
  <root level="${zookeeper.log.level:-INFO}"><appender-ref ref="console"/></root>
</configuration>
END

cat >/usr/local/bin/zookeeper-cli <<'END'
#!/bin/sh
# zookeeper-cli JAAS_FILE CA_FILE ARGUMENT...: ZooKeeper's own client, with TLS and a login.
jaas=$1
ca=$2
shift 2
# ZooKeeper's FIPS mode, which is on by default, rules out logins with a password.
exec java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp '/opt/zookeeper/conf:/opt/zookeeper/lib/*' \
  -Dzookeeper.log.level=ERROR -Dzookeeper.fips-mode=false -Djava.security.auth.login.config="$jaas" \
  -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty -Dzookeeper.client.secure=true \
  -Dzookeeper.ssl.trustStore.location="$ca" -Dzookeeper.ssl.trustStore.type=PEM -Djute.maxbuffer=67108864 \
  org.apache.zookeeper.ZooKeeperMain "$@"
END
chmod 755 /usr/local/bin/zookeeper-cli
