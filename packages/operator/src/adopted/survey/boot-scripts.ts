import { blockOf, type DataPlace, diskHarms, findHarm, readCommands } from './script-harms.js';

/**
 * Finds the commands in a file that destroy data at every boot, each as a clause that quotes it. Any condition counts as a guard, because a
 * marker file survives a reboot. Of a cloud-config, only `bootcmd` runs at every boot. Pure.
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
    if (harm === null || harm.kind === 'declines' || harm.checks.some(isCondition)) return [];
    return `${harm.says}: ${harm.quoted}`;
  });
}

/** A command before `&&`, such as `mkdir`, is no condition unless it tests something. */
function isCondition(check: string): boolean {
  return !check.includes('&&') || /\|\||\[|!|\b(if|test|grep)\b/.test(check);
}
