import { dataGuard } from './data-guard.js';
import { preamble } from './preamble.js';

/**
 * Prints what a machine says of itself. It has come up when its user data has run: until then somebody else is at work on it. Asked
 * every second while a node is out. Further arguments: the mount point, and optionally the epoch second at which the root was attached.
 */
export const statusScript: string = `${preamble}
${dataGuard}
fit=passed
[ ! -e /run/cloud-init/enabled ] || [ -e /run/cloud-init/result.json ] || fit=running
running=running
if is_stopped; then running=stopped; fi
on=$(data_on)
given=yes
if [ "$on" = "$volume" ] && ! is_steady && ! is_given; then given=no; fi
more=
if started_empty "$4" "\${5:-}"; then more=',"startedEmpty":true'; fi
if [ "$on" = "$volume" ] && [ -n "\${5:-}" ]; then
  if data_written "$5"; then more=$more',"dataWritten":"yes"'; else more=$more',"dataWritten":"no"'; fi
fi
depends_on_mount "$4" || more=$more',"mountDependency":"missing"'
[ $running = running ] || [ "$(property Result)" != timeout ] || more=$more',"killed":true'
crash=
case $(property SubState) in
  failed) crash=failed ;;
  auto-restart*)
    # systemd counts restarts since version 235. Without a count, one crash is a failure.
    restarts=$(property NRestarts)
    if [ "\${restarts:-2}" -ge 2 ]; then crash=failed; else crash=restarting; fi
    ;;
esac
[ -z "$crash" ] || more=$more$(printf ',"crash":{"kind":"%s","log":"%s"}' $crash "$(text "$(last_words)")")
disks=
while read -r _ size _ free _ at; do
  case $size$free in '' | *[!0-9]*) continue ;; esac
  name=data
  [ "$at" != / ] || name=root
  case $disks in *"\\"$name\\""*) continue ;; esac
  disks="$disks\${disks:+,}\\"$name\\":{\\"bytes\\":$size,\\"freeBytes\\":$free}"
done <<DISKS
$(df -P --block-size=1 / "$(there)" 2>/dev/null)
DISKS
printf '{"fit":"%s","service":"%s","dataOn":"%s","given":"%s","disks":{%s}%s}\\n' $fit $running "$(text "$on")" $given "$disks" "$more"
`.trimStart();
