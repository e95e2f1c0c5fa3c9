import type { Outcome } from '../perform/outcome.js';
import type { Roots } from '../perform/ports.js';
import type { ObservedRoots } from '../model/roots.js';
import { callFor, type Row } from './subject.js';

/** A running instance and the `Roots` implementation under test. Checks may replace its root volume any number of times. */
export interface RootsSubject {
  readonly roots: Roots;
  readonly instance: string;
  /** An image that the instance can run, other than its current one. */
  readonly image: string;
  /** Creates a file with this name on the current root volume. */
  write(name: string): Promise<void>;
  /** Whether the file exists on the current root volume. */
  has(name: string): Promise<boolean>;
  /** Waits for this many milliseconds. */
  wait(ms: number): Promise<void>;
  /** Milliseconds since the epoch, on the clock of the implementation under test. */
  now(): number;
  /** Time limit (ms) for a snapshot, or for a root volume replacement including the reboot. */
  readonly settleMs: number;
}

/** The conformance checks for an implementation of the optional `Roots` port. Declare one test per check. */
export const rootsConformance: readonly Row<RootsSubject>[] = [
  {
    name: 'replacing a root volume from an image keeps the instance, and leaves the old volume detached',
    check: async (subject) => {
      const old = await findRootVolume(subject);
      await subject.write('old');
      const task = idIn(await replaceByImage(subject, 'by-image', old), 'task');
      await subject.wait(subject.settleMs);
      const seen = await observeRoots(subject, { volumes: [old], tasks: [task] });
      const now = seen.attached[0]?.volume ?? 'none';
      const problems =
        now === old || now === 'none' ? [`the instance has no new root volume (attached: ${now})`] : [];
      const [state] = seen.tasks.map((one) => one.state);
      if (state !== 'succeeded') problems.push(`the replacement task is ${state ?? 'not visible'}`);
      const [kept] = seen.volumes.map(({ attachment }) => attachment.kind);
      if (kept !== 'free')
        problems.push(`the old root volume is ${kept ?? 'gone'}; expected it to be detached`);
      if (await subject.has('old'))
        problems.push('the new root volume has a file that was written only to the old one');
      return problems;
    },
  },
  {
    name: 'replacing a root volume from a snapshot restores the files in that snapshot',
    check: async (subject) => {
      const old = await findRootVolume(subject);
      await subject.write('own');
      const snapshot = await snapshotOf(subject, 'own', old);
      await replaceByImage(subject, 'away', old);
      await subject.wait(subject.settleMs);
      const between = await findRootVolume(subject);
      const by = { kind: 'snapshot', snapshot } as const;
      const call = callFor(subject, 'back');
      const { instance } = subject;
      const outcome = await subject.roots.replace(
        { kind: 'replace-root', instance, volume: between, by },
        call,
      );
      await subject.wait(subject.settleMs);
      if (outcome.kind !== 'done')
        return [`restoring the snapshot returned "${outcome.kind}": ${outcome.because}`];
      return (await subject.has('own')) ? [] : ['a file of the old root volume is missing after the restore'];
    },
  },
  {
    name: 'the same idempotency token returns the same snapshot or task, and a new token creates a new snapshot',
    check: async (subject) => {
      const old = await findRootVolume(subject);
      const problems: string[] = [];
      const taken = [];
      for (const token of ['one', 'one', 'two']) taken.push(await snapshotOf(subject, token, old));
      if (taken[0] !== taken[1] || taken[1] === taken[2]) problems.push(`snapshots: ${taken.join()}`);
      const first = idIn(await replaceByImage(subject, 'once', old), 'task');
      const second = idIn(await replaceByImage(subject, 'once', old), 'task');
      if (first !== second)
        problems.push(`the same token started two replacement tasks: ${first}, ${second}`);
      await subject.wait(subject.settleMs);
      const late = idIn(await replaceByImage(subject, 'once', old), 'task');
      return late === first
        ? problems
        : [...problems, `the token of a finished task started another task: ${late}`];
    },
  },
  {
    name: 'removing an attached root volume is refused, and removing a replaced one is idempotent',
    check: async (subject) => {
      const old = await findRootVolume(subject);
      const remove = (volume: string): Promise<Outcome> =>
        subject.roots.remove({ kind: 'remove-root', volume }, callFor(subject, 'remove'));
      const early = await remove(old);
      const problems =
        early.kind === 'refused'
          ? []
          : [`removing an attached root volume returned "${early.kind}"; expected "refused"`];
      await replaceByImage(subject, 'replaced', old);
      await subject.wait(subject.settleMs);
      for (const time of ['first', 'second']) {
        const { kind } = await remove(old);
        if (kind !== 'done')
          problems.push(`the ${time} removal of the old root volume returned "${kind}"; expected "done"`);
        await subject.wait(subject.settleMs);
      }
      const { volumes } = await observeRoots(subject, { volumes: [old], tasks: [] });
      return volumes.length === 0
        ? problems
        : [...problems, 'the old root volume still exists after its removal'];
    },
  },
];

function observeRoots(
  { roots, instance }: RootsSubject,
  asked: { readonly volumes: readonly string[]; readonly tasks: readonly string[] },
): Promise<ObservedRoots> {
  return roots.look({ ...asked, instances: [instance], snapshots: [] });
}

async function findRootVolume(subject: RootsSubject): Promise<string> {
  const { attached } = await observeRoots(subject, { volumes: [], tasks: [] });
  return attached.find(({ instance }) => instance === subject.instance)?.volume ?? 'none';
}

function replaceByImage(subject: RootsSubject, token: string, volume: string): Promise<Outcome> {
  const { instance, image } = subject;
  const by = { kind: 'image', image } as const;
  return subject.roots.replace({ kind: 'replace-root', instance, volume, by }, callFor(subject, token));
}

async function snapshotOf(subject: RootsSubject, token: string, volume: string): Promise<string> {
  const { instance } = subject;
  const effect = { kind: 'snapshot-root', volume, instance, plan: 'conformance' } as const;
  const outcome = await subject.roots.snapshot(effect, callFor(subject, token));
  await subject.wait(subject.settleMs);
  return idIn(outcome, 'snapshot');
}

function idIn(outcome: Outcome, name: 'snapshot' | 'task'): string {
  return outcome.kind === 'done' ? String(outcome.result[name]) : `${outcome.kind}: ${outcome.because}`;
}
