import {
  isAcknowledgedWrite,
  type History,
  type Operation,
  type Read,
  type Value,
} from '../history/operation.js';
import { pick, type Random, randomFrom } from './random.js';

/** A kind of violation that can be injected into a history. */
export type PlantName =
  | 'stale-read'
  | 'value-from-nowhere'
  | 'value-of-another-key'
  | 'failed-write-seen'
  | 'value-before-written'
  | 'lost-write'
  | 'swapped-twice'
  | 'refused-though-equal'
  | 'went-backwards'
  | 'unknown-write-applied-twice'
  | 'split-brain';

/** The inputs for injecting a violation. */
interface Site {
  readonly history: History;
  readonly random: Random;
  /** A key with an acknowledged write. Appended operations use this key. */
  readonly key: string;
  /** A time after the end of all operations. */
  readonly quiet: number;
}

type Plant = (site: Site) => readonly Operation[] | undefined;

/** The violation injectors. Each one produces a non-linearizable history. */
const plants: Readonly<Record<PlantName, Plant>> = {
  'stale-read': (site) =>
    corruptRead(site, (read, writes) => {
      const replaced = writes.findLast(({ end }) => end < read.start);
      const old = writes.find((write) => replaced !== undefined && write.end < replaced.start);
      return old?.value;
    }),
  'value-from-nowhere': (site) => corruptRead(site, () => 'written by nobody'),
  'value-of-another-key': (site) =>
    corruptRead(site, (read) => {
      const elsewhere = site.history.operations.filter(
        (operation) => operation.key !== read.key && isAcknowledgedWrite(operation),
      );
      const other = pick(site.random, elsewhere);
      return other === undefined || other.kind === 'read' ? undefined : other.value;
    }),
  'failed-write-seen': (site) =>
    corruptRead(site, (read) => {
      const failed = site.history.operations.find(
        ({ kind, key, outcome, start }) =>
          kind === 'write' && outcome === 'failed' && key === read.key && start < read.end,
      );
      return failed?.kind === 'write' ? failed.value : undefined;
    }),
  'value-before-written': (site) =>
    corruptRead(site, (read, writes) => writes.find(({ start }) => start > read.end)?.value),
  'lost-write': (site) => append(site, [write('x', 1), write('y', 3), buildRead('x', 5)]),
  'swapped-twice': (site) => append(site, [write('x', 1), swap('x', 'y', 3), swap('x', 'z', 3.5)]),
  // Not injected if an operation on the key has an unknown outcome: it could take effect in between and make the failed comparison correct.
  'refused-though-equal': (site) =>
    site.history.operations.some(({ outcome, key }) => outcome === 'unknown' && key === site.key)
      ? undefined
      : append(site, [write('x', 1), swap('x', 'y', 3, false)]),
  'went-backwards': (site) =>
    append(site, [write('x', 1), open(write('y', 3)), buildRead('y', 5), buildRead('x', 7)]),
  'unknown-write-applied-twice': (site) =>
    append(site, [
      open(write('x', 1)),
      buildRead('x', 3),
      write('y', 5),
      buildRead('y', 7),
      buildRead('x', 9),
    ]),
  'split-brain': (site) =>
    append(site, [
      write('x', 1),
      write('y', 1.5),
      buildRead('x', 4),
      buildRead('y', 4.2),
      buildRead('x', 6),
      buildRead('y', 6.2),
    ]),
};

/** The names of all violations that can be injected. */
export const plantNames: readonly PlantName[] = Object.keys(plants) as PlantName[];

/**
 * Returns a copy of a valid history with one injected violation, or `undefined` if the history has no suitable place. The history's values
 * must be unique, which is the default of `simulate`.
 */
export function plant(name: PlantName, history: History, seed: number): History | undefined {
  const random = randomFrom(seed);
  const last = pick(random, history.operations.filter(isAcknowledgedWrite));
  if (last === undefined) return undefined;
  const quiet = Math.max(...history.operations.map(({ start, end }) => end ?? start)) + 1000;
  const operations = plants[name]({ history, random, key: last.key, quiet });
  return operations === undefined ? undefined : { ...history, operations };
}

type AnsweredRead = Read & { readonly outcome: 'ok' };

interface Placed {
  readonly value: Value;
  readonly start: number;
  readonly end: number;
}

/** Replaces the result of one read with an impossible value. Reads are tried from a random position. */
function corruptRead(
  { history, random }: Site,
  wrong: (read: AnsweredRead, writes: readonly Placed[]) => Value | undefined,
): readonly Operation[] | undefined {
  const reads = history.operations.filter(
    (operation): operation is AnsweredRead => operation.kind === 'read' && operation.outcome === 'ok',
  );
  const from = Math.floor(random() * reads.length);
  for (const read of [...reads.slice(from), ...reads.slice(0, from)]) {
    const writes = history.operations.flatMap((operation) =>
      isAcknowledgedWrite(operation) && operation.key === read.key ? [operation] : [],
    );
    const returned = wrong(read, writes);
    if (returned === undefined || returned === read.returned) continue;
    return history.operations.map((operation) => (operation === read ? { ...read, returned } : operation));
  }
  return undefined;
}

type Appended = Operation & { readonly end: number };
const nobody = { client: 'planted', key: '' };

function write(value: string, start: number): Appended {
  return { ...nobody, kind: 'write', value, start, end: start + 1, outcome: 'ok' };
}

function buildRead(returned: string, start: number): Appended {
  return { ...nobody, kind: 'read', returned, start, end: start + 1, outcome: 'ok' };
}

function swap(expected: string, value: string, start: number, returned = true): Appended {
  return {
    ...nobody,
    kind: 'compare-and-set',
    expected,
    value,
    returned,
    start,
    end: start + 1,
    outcome: 'ok',
  };
}

function open(operation: Appended): Appended {
  const { client, key, start, end } = operation;
  const value = operation.kind === 'read' ? null : operation.value;
  return { client, key, start, end, kind: 'write', value, outcome: 'unknown' };
}

/** Appends operations on the chosen key. Their times are relative to the end of the history. */
function append({ history, key, quiet }: Site, operations: readonly Appended[]): readonly Operation[] {
  return [
    ...history.operations,
    ...operations.map((operation) => ({
      ...operation,
      key,
      start: quiet + operation.start,
      end: quiet + operation.end,
    })),
  ];
}
