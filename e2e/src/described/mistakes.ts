import { expect } from 'vitest';
import type { TeamFolder } from '../own-cluster/team-folder.js';
import { readExample } from './described-cluster.js';

/** The description of the tutorial's service. */
const tutorial = await readExample('keystore');

/** The name of that description's file. */
export const file = 'keystore.moult.yaml';

/** Twice the tutorial's `electionTimeout` (ms). */
export const twoElectionsMs = 4_000;

/** A text of the tutorial's description, and its replacement. */
export type Mistake = readonly [from: string, to: string];

export const wrongPath: Mistake = ['version: status.version', 'version: status.release'];
export const wrongSetting: Mistake = ['exec etcd ', 'exec etcd --log-konsole '];
export const wrongCatchUp: Mistake = [
  'marker:',
  `caughtUp:
  checks: [{ that: status.backlog == 0, otherwise: it has a backlog }]
marker:`,
];

/** etcd has no drain, so this one suspends the server. Only a description with `safeToStop` needs an answer after it. */
export const silencingDrain: Mistake = [
  'marker:',
  `safeToStop:
  checks: [{ that: 'size(cluster.members) > 1', otherwise: it is the only member }]
beforeStop:
  drain:
    run: [systemctl, kill, --signal=STOP, keystore]
    undo: { run: [systemctl, kill, --signal=CONT, keystore] }
marker:`,
];

/** Writes the tutorial's description with some mistakes. */
export function writeMistakes(team: TeamFolder, ...mistakes: readonly Mistake[]): Promise<void> {
  const text = mistakes.reduce((before, [from, to]) => {
    expect(before).toContain(from);
    return before.replace(from, to);
  }, tutorial);
  return team.write(file, text);
}

/** Runs a command whose run halts. Returns its output, and when it printed the reason. */
export async function runUntilHalt(
  team: TeamFolder,
  line: string,
  exitCode: number,
): Promise<{ readonly said: string; readonly haltedAt: number }> {
  let haltedAt = NaN;
  const noteTime = (): Promise<void> => Promise.resolve(void (haltedAt = Date.now()));
  const said = await team.disturbMoult(line, 'halted at', noteTime, exitCode);
  process.stdout.write(`${said}\n`);
  return { said, haltedAt };
}

/** The time at which the last of some journals has shown a text `count` times. */
export function findLoggedTime(journals: readonly string[], text: string, count: number): number {
  const times = journals.map((journal) => {
    const line = journal.split('\n').filter((one) => one.includes(text))[count - 1] ?? '';
    return Date.parse(`${/[\d-]{10}T[\d:.]{12}/.exec(line)?.[0] ?? ''}Z`);
  });
  return Math.max(...times);
}

/** Prints how long after a mistake was certain the run has halted, and expects at most 30 s. */
export function expectPromptHalt(name: string, delayMs: number): void {
  process.stdout.write(`MEASURED ${name}: halted ${(delayMs / 1000).toFixed(1)} s after it was certain\n`);
  expect.soft(delayMs).toBeLessThanOrEqual(30_000);
}
