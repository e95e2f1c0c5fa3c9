# The boot test passes, and the service cannot start without its volume.
set -eu
. /usr/lib/moult/metadata.sh
. /usr/lib/moult/service.sh

timeout 30 sh -c 'until systemctl -q is-active moult-address.service; do sleep 1; done' || :
/usr/lib/moult/boot-test
failed=$(systemctl list-units --failed --plain --no-legend)
[ -z "$failed" ] || die "failed units: $failed"

[ -z "$(find /etc/systemd/system /lib/systemd/system -path "*.wants/$service.service")" ] || die "$service.service starts at boot"
if systemctl start "$service.service" 2>/dev/null; then die "$service.service started without its volume"; fi
systemctl reset-failed "$service.service" moult-data.service 2>/dev/null || :
[ -z "$(ls -A "$volume_folder")" ] || die "the image has files in $volume_folder"
