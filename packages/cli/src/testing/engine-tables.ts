import { readFile } from 'node:fs/promises';
import {
  deadlinesOf,
  defaultSettings,
  type DataStep,
  type RootStep,
  type Settings,
  spanText,
  type StepName,
} from '@moult/rolling-upgrade';
import { markdownTable } from './markdown-table.js';

const source = new URL('../../../rolling-upgrade/src/model/settings.ts', import.meta.url);

const meanings: Readonly<Record<Exclude<keyof Settings, 'deadlinesMs'>, string>> = {
  maxUnavailable: 'nodes that may be out at the same time',
  passes: 'health checks in a row that a replaced node must pass',
  bakeMs: 'how long a replaced node must stay healthy before the next one is touched',
  canaryBakeMs: 'the same for the first node of a run',
  pollMs: 'time between two health checks',
  freshMs: 'age from which an observation no longer counts',
  maxLag: 'entries of the log that a replaced node may be behind the others; for PostgreSQL, pages of 8 kB',
  maxAttempts: 'how often one step is repeated before the run halts',
  launchAhead: '`next`: the next machine boots while this node bakes; `none`: it does not',
  leaseMs: 'how long the lease of a run lasts without renewal',
  callMs: 'longest time of one call; a lease that would end sooner is renewed first',
};

/** Descriptions of the steps of `swap` and `replace`, in the order of `swap`. */
const steps: Readonly<Record<Exclude<StepName, DataStep | RootStep>, string>> = {
  'set-guard': 'keeps Consul from removing a server that is away for a while',
  launch: 'starts the new instance',
  'test-replacement': "runs the image's own test on it",
  'save-snapshot': "saves and checks the service's snapshot",
  'hand-over': 'moves leadership to another node',
  'take-down': 'waits until all other members are healthy, then stops the old service or instance',
  'detach-volume': 'detaches the data volume',
  'move-address': 'moves the service address',
  'snapshot-volume': 'starts an EBS snapshot of the data volume',
  'attach-volume': 'attaches the data volume to the new instance',
  'mount-volume': 'mounts it and checks whose data it holds',
  'rebuild-member': 'replaces a member that has lost its data',
  'start-service': 'starts the service',
  prove: 'waits until the node is a healthy voter with current data, and stays one',
  'retire-old': 'terminates the old instance',
  'remove-unused': 'after an abort: removes instances that were started and not used',
  'restore-guard': "puts the service's settings back",
};

/** The table of engine settings. The reasons come from the comments on their defaults in the source. */
export async function settingsTable(): Promise<string> {
  const reasons = reasonsIn(await readFile(source, 'utf8'), 'export const defaultSettings');
  return markdownTable(
    ['setting', 'default', 'meaning', 'reason for the default'],
    Object.entries(meanings).map(([name, meaning]) => {
      const value = defaultSettings[name as keyof typeof meanings];
      const reason = reasons.get(name);
      if (reason === undefined) throw new Error(`${name} has no reason beside its default.`);
      return [`\`${name}\``, valueText(name, value), meaning, reason];
    }),
  );
}

/** How long each step may take before the run halts. */
export async function deadlinesTable(): Promise<string> {
  const reasons = reasonsIn(await readFile(source, 'utf8'), 'const deadlinesMs');
  return markdownTable(
    ['step', 'what it does', 'deadline', 'reason'],
    Object.entries(steps).map(([name, does]) => [
      `\`${name}\``,
      does,
      spanText(deadlinesOf(defaultSettings)[name as keyof typeof steps]),
      reasons.get(name) ?? '',
    ]),
  );
}

function valueText(name: string, value: number | string): string {
  return typeof value === 'number' && name.endsWith('Ms')
    ? `\`${String(value)}\` (${spanText(value)})`
    : `\`${String(value)}\``;
}

/** The comment above each property of an object literal. */
function reasonsIn(text: string, literal: string): ReadonlyMap<string, string> {
  const [, body = ''] = text.split(literal);
  const found = new Map<string, string>();
  let comment: string[] = [];
  for (const line of (body.split('\n};')[0] ?? '').split('\n')) {
    const [, said] = /^ {2}\/\/ (.+)$/.exec(line) ?? [];
    const [, name] = /^ {2}'?([\w-]+)'?[:,]/.exec(line) ?? [];
    if (said !== undefined) comment.push(said);
    else if (name !== undefined) {
      if (comment.length > 0) found.set(name, comment.join(' '));
      comment = [];
    }
  }
  return found;
}
