# The boot test passes; the version, the user and the unit are right; the service cannot start without its volume.
set -eu
. /usr/lib/moult/metadata.sh
. /usr/lib/moult/service.sh

timeout 30 sh -c 'until systemctl -q is-active moult-address.service; do sleep 1; done' || :
/usr/lib/moult/boot-test
failed=$(systemctl list-units --failed --plain --no-legend)
[ -z "$failed" ] || die "failed units: $failed"

version=$(/usr/local/bin/mongod --version | sed -n 's/^db version v//p')
[ "$version" = "$MOULT_SOURCE_MONGODB_VERSION" ] || die "mongod has version ${version:-unknown}, expected $MOULT_SOURCE_MONGODB_VERSION"
[ "$(id -u mongodb):$(id -g mongodb)" = 870:870 ] || die 'the user mongodb must have the user and group number 870'

for expected in User=mongodb KillSignal=15 EnvironmentFiles=/run/mongodb/environment BindsTo=moult-data.service After=moult-data.service; do
  systemctl show -p "${expected%=*}" --value mongodb.service | grep -qwF "${expected#*=}" || die "mongodb.service lacks $expected"
done
[ -z "$(find /etc/systemd/system /lib/systemd/system -path '*.wants/mongodb.service')" ] || die 'mongodb.service starts at boot'
if systemctl start mongodb.service 2>/dev/null; then die 'mongodb.service started without its volume'; fi
systemctl reset-failed mongodb.service moult-data.service 2>/dev/null || :
[ -z "$(ls -A "$mongodb_volume")" ] || die "the image has files in $mongodb_volume"
