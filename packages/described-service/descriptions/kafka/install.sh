# Installs Java, Kafka, Python for logins.py, and the client library of the rehearsal's workload.
case $MOULT_SERVICE_VERSION in
[0-2].* | 3.[0-8].*) echo 'a created cluster needs Kafka 3.9 or newer, for its dynamic quorum' && exit 1 ;;
esac

mkdir -p /opt/kafka/libs /usr/share/man/man1
apt-get -q install -y --no-install-recommends default-jre-headless python3 python3-confluent-kafka

# Maven Central has only the jars, so no other script relies on Apache's bin folder.
if [ "$MOULT_DOWNLOAD_KIND" = maven ]; then
  tar -xf "$MOULT_DOWNLOAD" -C /opt/kafka/libs --no-same-owner --touch
else
  tar -xf "$MOULT_DOWNLOAD" -C /opt/kafka --no-same-owner --strip-components 1
fi

# The server logs to the journal. Apache's archive uses Log4j 1 before 4.0, and Log4j 2 since.
cat >/opt/kafka/log4j.properties <<'END'
log4j.rootLogger=INFO, console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.layout=org.apache.log4j.PatternLayout
log4j.appender.console.layout.ConversionPattern=%p %c - %m%n
END
cat >/opt/kafka/log4j2.properties <<'END'
rootLogger.level=INFO
rootLogger.appenderRef.console.ref=console
appender.console.type=Console
appender.console.name=console
appender.console.layout.type=PatternLayout
appender.console.layout.pattern=%p %c - %m%n
END
chmod -R u=rwX,go=rX /opt/kafka
chmod -f a+x /opt/kafka/bin/*.sh || [ "$MOULT_DOWNLOAD_KIND" = maven ]

ln -s /usr/lib/moult/files/kafka-tool /usr/lib/moult/files/kafka-admin /usr/local/bin
