# The boot test passes; the version and the user are right; the service cannot start without its volume.
set -eu
. /usr/lib/moult/metadata.sh
. /usr/lib/moult/service.sh

timeout 30 sh -c 'until systemctl -q is-active moult-address.service; do sleep 1; done' || :
/usr/lib/moult/boot-test
failed=$(systemctl list-units --failed --plain --no-legend)
[ -z "$failed" ] || die "failed units: $failed"

version=$(java -cp '/opt/cassandra/lib/*' org.apache.cassandra.tools.GetVersion)
[ "$version" = "${MOULT_SOURCE_CASSANDRA_VERSION%+*}" ] || die "Cassandra has version ${version:-unknown}, expected $MOULT_SOURCE_CASSANDRA_VERSION"
[ "$(id -u cassandra):$(id -g cassandra)" = 880:880 ] || die 'the user cassandra must have the user and group number 880'

[ -z "$(find /etc/systemd/system /lib/systemd/system -path '*.wants/cassandra.service')" ] || die 'cassandra.service starts at boot'
if systemctl start cassandra.service 2>/dev/null; then die 'cassandra.service started without its volume'; fi
systemctl reset-failed cassandra.service moult-data.service 2>/dev/null || :
[ -z "$(ls -A "$cassandra_volume")" ] || die "the image has files in $cassandra_volume"
