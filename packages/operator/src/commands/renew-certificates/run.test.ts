import { expect, test } from 'vitest';
import { consul } from '@moult/consul-probe/service';
import type { RotationStep, Rotation } from '@moult/service';
import { neverInterrupted } from '../../messages/interrupts.js';
import { reread } from '../../state/reread.js';
import {
  readSecretsNote,
  renewalCautions,
  type SecretsNote,
  writeSecretsNote,
} from '../../state/secrets-note.js';
import { type RenewalDirection, writeSecrets } from './write-secrets.js';
import { account, testSession } from '../../testing/test-session.js';
import { rotateInStages } from './run.js';
import { recordsOf } from '../../provisioned/session/cluster-session.js';
import { renewCertificates, admitStep } from '../../testing/run-commands.js';

const order = [null, 'prepared', 'a', 'b', 'clean-up', null];

/** A fake rotation of two stages, which is killed at the nth write. */
function renewalOf(steps: string[], killedAt = Infinity): Rotation {
  const next = (stage: string | null, direction: RenewalDirection): string | null =>
    order[direction === 'forward' ? order.indexOf(stage) + 1 : Math.max(order.indexOf(stage) - 1, 0)] ?? null;
  return {
    next,
    write: (_, { from, to }: RotationStep) => {
      steps.push(`${from ?? 'none'} → ${to ?? 'none'}`);
      if (steps.length === killedAt) return Promise.reject(new Error('killed'));
      return Promise.resolve(to === 'a' || to === 'b' ? 'changed' : 'unchanged');
    },
    says: (stage) => `stage ${stage}`,
  };
}

const createSession = () => {
  const { session, said } = testSession(account({}));
  return { session: { ...session, interrupts: neverInterrupted() }, said };
};

test('a stage is written only once every node has the previous one, and each gets its own edition', async () => {
  const { session } = createSession();
  const story: string[] = [];
  const renewal = renewalOf(story);
  await rotateInStages(await readSecretsNote(recordsOf(session)), {
    bring: async () => {
      story.push(`every node has edition ${String((await readSecretsNote(recordsOf(session))).edition)}`);
    },
    write: (note) => writeSecrets(admitStep(session), { renewal, note, direction: 'forward' }),
  });
  expect(story).toEqual([
    'every node has edition 0',
    'none → prepared',
    'prepared → a',
    'every node has edition 1',
    'a → b',
    'every node has edition 2',
    'b → clean-up',
    'clean-up → none',
  ]);
  expect(await readSecretsNote(recordsOf(session))).toEqual({ edition: 2, stage: null, writing: null });
});

// Safety rule: a node that is out of service or has older secrets would be rejected by all others after the next stage.
test('nothing is written unless every node has loaded the stored secrets', async () => {
  let writes = 0;
  const write = (note: SecretsNote): Promise<SecretsNote> => {
    writes += 1;
    return Promise.resolve(note);
  };
  const note = { edition: 1, stage: 'a', writing: null };
  const bring = () => Promise.reject(new Error('halted'));
  await expect(rotateInStages(note, { bring, write })).rejects.toThrow('halted');
  expect(writes).toBe(0);
});

test('an interrupted stage is finished first, even if the rotation is being undone', async () => {
  const { session } = createSession();
  const steps: string[] = [];
  const go = async (renewal: Rotation, direction: RenewalDirection): Promise<SecretsNote> =>
    writeSecrets(admitStep(session), { renewal, note: await readSecretsNote(recordsOf(session)), direction });
  await go(renewalOf(steps), 'forward');
  await expect(go(renewalOf([], 1), 'forward')).rejects.toThrow('killed');
  expect(await readSecretsNote(recordsOf(session))).toEqual({ edition: 1, stage: 'a', writing: { to: 'b' } });
  expect(await go(renewalOf(steps), 'back')).toEqual({ edition: 2, stage: 'b', writing: null });
  expect(steps.at(-1)).toBe('a → b');
  expect(await go(renewalOf(steps), 'back')).toEqual({ edition: 3, stage: 'a', writing: null });
});

// Safety rule: if two commands rotate at once, the slower one must stop, because it has not verified that every node has the stage that the
// other one wrote.
test('a command that was overtaken writes nothing', async () => {
  const { session } = createSession();
  const steps: string[] = [];
  const note = await readSecretsNote(recordsOf(session));
  await writeSecrets(admitStep(session), { renewal: renewalOf(steps), note, direction: 'forward' });
  const late = writeSecrets(admitStep(session), { renewal: renewalOf(steps), note, direction: 'forward' });
  await expect(late).rejects.toThrow('Another command has continued this rotation in the meantime.');
  expect(steps).toEqual(['none → prepared', 'prepared → a']);
});

test('a refused stage is not recorded, so that the rotation can still be undone', async () => {
  const { session } = createSession();
  const steps: string[] = [];
  const renewal = { ...renewalOf(steps), check: () => Promise.reject(new Error('an agent is away')) };
  const note = await readSecretsNote(recordsOf(session));
  const begun = writeSecrets(admitStep(session), { renewal, note, direction: 'forward' });
  await expect(begun).rejects.toThrow('an agent is away');
  expect(steps).toEqual([]);
  expect(await readSecretsNote(recordsOf(session))).toEqual(note);
});

// Safety rule: `--applications-ready` given before the new certificate files exist must not count, or applications without these files
// would be locked out.
test('--applications-ready applies only to the stage at which it was given', async () => {
  const { session } = createSession();
  const told: string[] = [];
  const renewal: Rotation = {
    ...renewalOf([]),
    check: (_, { from }, { applications }) => {
      told.push(`${from ?? 'none'}: ${String(applications)}`);
      return Promise.resolve();
    },
  };
  const go = async (readyAt: string | null): Promise<SecretsNote> =>
    writeSecrets(admitStep(session), {
      renewal,
      note: await readSecretsNote(recordsOf(session)),
      direction: 'forward',
      readyAt,
    });
  await go(null);
  await go('prepared');
  await go('b');
  expect(told).toEqual(['none: unknown', 'prepared: unknown', 'a: unknown', 'b: ready', 'clean-up: unknown']);
  await expect(renewCertificates(session, 'applications-ready')).rejects.toThrow(
    'is waiting for applications',
  );
});

test('--undo is refused if no rotation is in progress', async () => {
  const { session } = createSession();
  const renewal = renewalOf([]);
  const there = {
    ...session,
    release: { ...session.release, service: { ...session.release.service, renewal } },
  };
  await expect(renewCertificates(there, 'undo')).rejects.toThrow('there is nothing to undo');
});

test('--reread rolls out the stored secrets as a new edition, and blocks other rotations meanwhile', async () => {
  const { session } = createSession();
  const write = async (): Promise<SecretsNote> =>
    writeSecrets(admitStep(session), {
      renewal: reread,
      note: await readSecretsNote(recordsOf(session)),
      direction: 'forward',
    });
  expect(await write()).toEqual({ edition: 1, stage: 'reread', writing: null });
  await expect(renewCertificates(session, 'renew')).rejects.toMatchObject({
    message: 'Another rotation is in progress.',
    next: 'npx infra-v1 renew-certificates --reread',
  });
  expect(await write()).toEqual({ edition: 1, stage: null, writing: null });
});

test('an unfinished CA rotation is reported with its stage and its own command', async () => {
  const { session: from } = createSession();
  const session = { ...from, release: { ...from.release, service: consul } };
  await writeSecretsNote(recordsOf(session), { edition: 1, stage: 'authority-trusted', writing: null });
  expect(
    renewalCautions(await readSecretsNote(recordsOf(session)), session.release.service, session.hints),
  ).toEqual([
    expect.stringMatching(
      /: servers trust the old and the new CA\. .*: npx infra-v1 renew-certificates --authority$/,
    ),
  ]);
  for (const other of ['renew', 'reread', 'rpc-tls'] as const)
    await expect(renewCertificates(session, other)).rejects.toMatchObject({
      reasons: ['renewal-under-way'],
      next: 'npx infra-v1 renew-certificates --authority',
    });
  await expect(renewCertificates(from, 'renew')).rejects.toThrow(
    'infra-v1 does not support the unfinished rotation',
  );
  await writeSecretsNote(recordsOf(from), { edition: 1, stage: null, writing: null });
  await expect(renewCertificates(from, 'authority')).rejects.toThrow(
    'consul of infra-v1 does not rotate its certificate authority (CA) separately.',
  );
});
