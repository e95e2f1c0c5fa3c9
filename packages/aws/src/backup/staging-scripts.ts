import { posix } from 'node:path';
import { dataPath } from '../guest/protocol.js';
import { quoted } from '../ssh/upload.js';

/** The folder on a data volume that holds a backup while the member still runs. A complete copy has the name of its restore. */
export const stagingPath: string = posix.join(dataPath, 'restore.staged');

/** The copy while it is being written. */
export const partialPath: string = posix.join(stagingPath, 'partial');

/**
 * Safety rule: a copy never fills a live volume. It begins only if the percentage `before` of the volume would remain free, and is given up
 * below `during`, because the member keeps writing.
 */
const freePercent = { before: 20, during: 10 } as const;

/** A script that ends with `skip` prints its reason. */
const functions = `skip() { rm -rf ${stagingPath} || :; printf %s "$1"; exit 0; }
has_room() { df -Pk ${dataPath} | awk -v kib="$1" -v percent="$2" 'NR == 2 { ok = $4 - kib >= $2 * percent / 100 } END { exit !ok }'; }`;

const stillHasRoom = `has_room 0 ${String(freePercent.during)}`;

/** The shell word for a restore's complete copy. */
export function stagedPath(restore: string): string {
  return `${stagingPath}/${quoted(restore)}`;
}

/** A script that makes room for a copy of `kib` KiB, a shell expression. It prints nothing if the copy can begin. */
export function buildBeginScript(restore: string, kib: string): string {
  return `${functions}
mountpoint -q ${dataPath} || skip 'the data volume is not mounted'
if [ -e ${stagedPath(restore)} ]; then printf staged; exit 0; fi
rm -rf ${stagingPath} || skip 'the copy failed'
has_room "${kib}" ${String(freePercent.before)} || skip 'there is no room'
mkdir ${stagingPath} || skip 'the copy failed'`;
}

/** A script that appends its input to the copy. It prints nothing if the copy can continue. */
export const appendScript: string = `
${functions}
cat >>${partialPath} || skip 'the copy failed'
${stillHasRoom} || skip 'there is no room'`.trimStart();

/** Safety rule: the copy gets its final name only once it is on the disk, so that a partial one is never loaded. */
export function buildEndScript(restore: string): string {
  return `sync -f ${stagingPath}\nmv -T ${partialPath} ${stagedPath(restore)}\nprintf staged`;
}

/** A script that copies a directory, a shell word, beside the live data. It prints `staged`, or the reason why it did not. */
export function buildCopyScript(restore: string, directory: string): string {
  return `${buildBeginScript(restore, `$(du -sk ${directory} | cut -f 1)`)}
cp -a ${directory} ${partialPath} &
copier=$!
while kill -0 $copier 2>/dev/null; do
  ${stillHasRoom} || { kill $copier || :; wait; skip 'there is no room'; }
  sleep 0.2
done
wait $copier || skip 'the copy failed'
${buildEndScript(restore)}`;
}

/** A script that removes the copy, and stops a point-in-time recovery that writes it. A stopped member's volume has to be mounted for that. */
export const discardScript: string = `
mountpoint -q ${dataPath} || systemctl start moult-data.service
systemctl stop moult-recovery.service 2>/dev/null || :
rm -rf ${stagingPath}`.trimStart();
