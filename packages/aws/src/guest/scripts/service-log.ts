import { dataPath, volumeStatePath } from '../protocol.js';

/**
 * Prints a node's service log: the lines that earlier machines saved on the data volume, and then this machine's journal. The arguments are
 * the unit, the earliest time (`YYYY-MM-DDTHH:MM:SS[.ffffff]` in UTC), and optionally `--follow`. Changes nothing.
 */
// oxlint-disable-next-line typescript/no-inferrable-types -- isolatedDeclarations needs the type.
export const serviceLogScript: string = `set -u
export LC_ALL=C
since=$2
follow=\${3:-}
set -- -q --no-pager --utc -o short-iso-precise -u "$1.service" -u moult-data.service
for unit in $(grep -lsx BindsTo=moult-data.service /etc/systemd/system/*.service); do set -- "$@" -u "\${unit##*/}"; done
first=$(journalctl "$@" | head -n 1 | cut -d ' ' -f 1,2)
saved='${dataPath}/moult-log/previous ${dataPath}/moult-log/current'
# A read from a stalled volume could block.
[ ! -e ${volumeStatePath}/stalled ] || saved=
# awk drops the saved lines that the journal still has. A line without a time continues the previous one.
# Safety rule: tail reads everything before it prints, because a file that a slow reader keeps open would prevent unmounting.
for file in $saved; do [ ! -e "$file" ] || tr -d '\\000' <"$file"; done |
  awk -v since="$since" -v first="\${first% *}" -v host="\${first#* }" '
    /^[0-9]+-[0-9]+-[0-9]+T/ { wanted = $1 >= since && ($2 != host || $1 < first) }
    wanted' | tail -c 100M
exec journalctl "$@" --since "\${since%T*} \${since#*T} UTC" --lines=all $follow
`;
