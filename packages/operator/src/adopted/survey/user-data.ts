import type { AdoptableService } from '../cluster/services.js';
import type { Finding } from './finding.js';
import {
  anyCheck,
  blockOf,
  type DataPlace,
  diskHarms,
  findHarm,
  type FoundHarm,
  readCommands,
} from './script-harms.js';
import { judgeDownloads, judgeInstallations } from './user-data-downloads.js';

const advice = [
  'User data runs again on a new root volume, with the data disk attached. Change it on one instance at a time:',
  'stop it, aws ec2 modify-instance-attribute --instance-id ID --user-data file://FILE --region REGION, start it, and wait until its member is healthy.',
].join('\n');

/**
 * Finds the damage that user data would do when it runs on a new root volume. `text` comes from `userDataText`. The hazards of all `services` count,
 * because another service may share the machine. Pure.
 */
export function judgeUserData(
  text: string,
  place: DataPlace,
  services: readonly AdoptableService[],
): readonly Finding[] {
  const hazards = services.flatMap(({ adoption }) => adoption.userDataHazards ?? []);
  const harms = [...diskHarms, ...hazards.map((hazard) => ({ ...hazard, guard: anyCheck }))];
  const lines = readCommands(text);
  return [
    ...lines.flatMap((line) => findHarm(line, place, harms) ?? []).map(toFinding),
    ...diskModules(text),
    ...judgeInstallations(text, services),
    ...judgeDownloads(text, lines),
  ];
}

function toFinding({ kind, says, quoted }: FoundHarm): Finding {
  switch (kind) {
    case 'guarded':
      return {
        kind: 'warning',
        says: `user data ${says} after a check: ${quoted}.`,
        next: 'It runs again on a new root volume: make sure that the check skips a disk that has data.',
      };
    case 'declines':
      return {
        kind: 'warning',
        says: `user data ${says} only if that is blank: ${quoted}.`,
        next: 'On a new root volume, this command fails and leaves the data intact. Make sure that the rest of the script still runs.',
      };
    case 'destroys':
    case 'removes':
      return {
        kind: 'refused',
        reason: 'user-data-destroys-data',
        says: `user data ${says}: ${quoted}.`,
        next: advice,
      };
  }
}

/**
 * Checks cloud-init's partition and file system modules. Without `overwrite`, a disk with content is not partitioned. A file system is kept if it has
 * the requested type and label, but `partition: none` skips that check (cloud-init, cloudinit/config/cc_disk_setup.py).
 */
function diskModules(text: string): readonly Finding[] {
  const isOn = (key: string): RegExp => new RegExp(`\\b${key}["']?\\s*:\\s*["']?(true|yes|on)\\b`, 'i');
  const [disks, systems] = ['disk_setup', 'fs_setup'].map((key) => blockOf(text, key));
  const refused = (key: string, why: string): Finding => ({
    kind: 'refused',
    reason: 'user-data-destroys-data',
    says: `user data formats a disk: ${key} has ${why}.`,
    next: advice,
  });
  const found: Finding[] = [];
  if (disks !== undefined && isOn('overwrite').test(disks))
    found.push(refused('disk_setup', 'overwrite: true'));
  else if (disks !== undefined && /\blayout["']?\s*:\s*["']?remove/i.test(disks))
    found.push(refused('disk_setup', 'layout: remove'));
  if (systems === undefined) return found;
  const why = ['overwrite', 'replace_fs'].find((key) => isOn(key).test(systems));
  if (why !== undefined) return [...found, refused('fs_setup', `${why}: true`)];
  if (/\bpartition["']?\s*:\s*["']?none/i.test(systems))
    return [...found, refused('fs_setup', 'partition: none, which formats whatever is there')];
  const says = 'user data has fs_setup, which keeps only a file system of the type and label that it names.';
  return [...found, { kind: 'warning', says, next: 'Compare both with the data volume: blkid DEVICE.' }];
}
