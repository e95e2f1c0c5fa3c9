# Runs the call that the first argument names.
trap explain_failure EXIT
find_server
call=$1
shift
case $call in
node) describe_node ;;
quorum) run_tool MetadataQuorumCommand --command-config describe --replication ;;
features) run_tool FeatureCommand --command-config describe ;;
partitions) describe_partitions ;;
partitions-without) list_needing_others "$1" ;;
dynamic-configs) list_dynamic_configs ;;
progress) measure_progress ;;
elect) elect_preferred_leaders ;;
only-copies) list_only_copies "$1" ;;
create-topic) create_topic "$@" ;;
write) run_tool ConsoleProducer --producer.config --topic moult --sync --request-required-acks all ;;
finalize) finalize ;;
*) echo "there is no call $call" && exit 1 ;;
esac
