import { blockOf, type DataPlace, diskCheck, diskHarms, findHarm, readCommands } from './script-harms.js';

/**
 * Finds the commands in a file that destroy data at every boot, each as a clause that quotes it. A marker file counts as a guard, because
 * it survives a reboot. Of a cloud-config, only `bootcmd` runs at every boot. Pure.
 */
export function findBootHarms(
  { path, text }: { readonly path: string; readonly text: string },
  place: DataPlace,
): readonly string[] {
  const commands = /\.cfg$|\/cloud-config\.txt$/.test(path) ? (blockOf(text, 'bootcmd') ?? '') : text;
  return readCommands(commands).flatMap((line) => {
    const harm = /\bcloud-init-per\s+(once|instance)\b/.test(line.text)
      ? null
      : findHarm(line, place, diskHarms);
    if (harm === null || harm.kind === 'declines' || harm.checks.some(isGuard)) return [];
    return `${harm.says}: ${harm.quoted}`;
  });
}

/** Matches the test of a file that a reboot keeps. `-e` with a variable may test a device. */
const markerCheck =
  /(\[|\btest)\s+(!\s+)?(-[defs]\s+["']?\/(?!(dev|proc|run|sys|tmp|var\/run)\/)|-[dfs]\s+["']?\$)/;

function isGuard(check: string): boolean {
  return diskCheck.test(check) || markerCheck.test(check);
}
