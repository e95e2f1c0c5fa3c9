#!/bin/sh
# kafka-tool TOOL ARGUMENT...: runs one of Kafka's tools by the name of its class, such as TopicCommand. The package is optional.
set -eu
if [ $# -eq 0 ]; then
  echo 'expected the class name of a tool, such as TopicCommand' >&2
  exit 2
fi
tool=$1
shift

# Release by release, the tools move from the server's jar to the package org.apache.kafka.tools and its subpackages. The server's jar
# is searched last, because it may keep a deprecated copy. A jar lists the paths of its classes as plain text.
case $tool in
kafka.* | org.*) class=$tool ;;
*)
  pattern="(org/apache/)?kafka/(admin|shell|tools)/([a-z]+/)*${tool}[.]class"
  path=$(LC_ALL=C grep -hsaoE -e "$pattern" /opt/kafka/libs/kafka-tools-*.jar /opt/kafka/libs/kafka-shell-*.jar /opt/kafka/libs/kafka_2*.jar | sed -n 1p)
  class=$(echo "${path%.class}" | tr / .)
  ;;
esac
if [ -z "$class" ]; then
  echo "this release of Kafka has no tool $tool; give a class name, such as TopicCommand" >&2
  exit 2
fi

exec java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \
  -cp '/opt/kafka/libs/*' "$class" "$@"
