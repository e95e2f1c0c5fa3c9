# The heap gets a third of the memory and at most 6 GiB, because Kafka serves its logs from the page cache.
heap_mib=$(awk '/^MemTotal:/ { print int($2 / 1024 / 3) }' /proc/meminfo)
[ "$heap_mib" -le 6144 ] || heap_mib=6144

# The options in this file come last, so they override Moult's.
set --
[ ! -e /etc/kafka/jvm.options ] || set -- @/etc/kafka/jvm.options

exec java "-Xmx${heap_mib}m" -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:+ExitOnOutOfMemoryError \
  -Dlog4j.configuration=file:/opt/kafka/log4j.properties -Dlog4j2.configurationFile=/opt/kafka/log4j2.properties \
  "$@" -cp '/opt/kafka/libs/*' kafka.Kafka "$MOULT_CONFIG/server.properties"
