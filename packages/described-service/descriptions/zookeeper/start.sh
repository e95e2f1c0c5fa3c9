# ZooKeeper reads this setting only as a system property without the prefix "zookeeper.", which it adds to the keys of zoo.cfg.
max_buffer=$(jq -r '.["jute.maxbuffer"] // empty' "$MOULT_SETTINGS")
set --
[ -z "$max_buffer" ] || set -- "-Djute.maxbuffer=$max_buffer"

# The options in this file override those before it.
[ ! -e /etc/zookeeper/jvm.options ] || set -- "$@" @/etc/zookeeper/jvm.options

exec java -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError "$@" -cp '/opt/zookeeper/conf:/opt/zookeeper/lib/*' \
  -Dzookeeper.fips-mode=false -Djava.security.auth.login.config="$MOULT_CONFIG/server.jaas" \
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$MOULT_CONFIG/zoo.cfg"
