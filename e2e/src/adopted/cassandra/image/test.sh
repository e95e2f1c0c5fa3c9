set -eu
java -cp '/opt/cassandra/lib/*' org.apache.cassandra.tools.GetVersion
