#!/bin/sh
# kafka-admin TOOL ARGUMENT...: runs a tool against this node's cluster as a super user. Run it as the user kafka.
set -eu
[ $# -gt 0 ] || exec kafka-tool
properties=${MOULT_CONFIG:-/run/moult-service/config}/client.properties
servers=$(sed -n 's/^bootstrap.servers=//p' "$properties")
tool=$1
name=${tool##*.}
shift

# These tools have no option for client properties.
case $name in
Connect* | DumpLogSegments | JmxTool | MetadataShell | OAuthCompatibilityTool | ReplicaVerificationTool | StorageTool)
  exec kafka-tool "$tool" "$@"
  ;;
esac

# Since Kafka 4.2, all other tools have the same two options (KIP-1147).
option=--command-config
case $(echo /opt/kafka/libs/kafka_2*.jar) in
*-3.*.jar | *-4.[01].*.jar)
  case $name in
  ClusterTool) option=--config ;;
  ConsoleConsumer | ConsumerPerformance | ShareConsumerPerformance | VerifiableConsumer) option=--consumer.config ;;
  ConsoleProducer | VerifiableProducer) option=--producer.config ;;
  ConsoleShareConsumer) option=--consumer-config ;;
  LeaderElectionCommand) option=--admin.config ;;
  StreamsResetter) option=--config-file ;;
  EndToEndLatency) exec kafka-tool "$tool" "$servers" "$@" "$properties" ;;
  ProducerPerformance) exec kafka-tool "$tool" --producer.config "$properties" "$@" ;;
  esac
  ;;
esac

# ClusterTool takes its options after the subcommand, and the other tools before it.
[ "$name" != ClusterTool ] || exec kafka-tool "$tool" "$@" --bootstrap-server "$servers" "$option" "$properties"
exec kafka-tool "$tool" --bootstrap-server "$servers" "$option" "$properties" "$@"
