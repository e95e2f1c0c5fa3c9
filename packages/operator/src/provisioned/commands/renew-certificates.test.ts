import { expect, test } from 'vitest';
import { consul } from '@moult/consul-probe/service';
import type { RotationStep, Rotation } from '@moult/service';
import { neverInterrupted } from '../../program/interrupts.js';
import { reread } from '../stack/reread.js';
import {
  readSecretsNote,
  renewalCautions,
  type SecretsNote,
  writeSecretsNote,
} from '../stack/secrets-note.js';
import { type RenewalDirection, writeSecrets } from './write-secrets.js';
import { account, testSession } from '../../testing/test-session.js';
import { inStages, renewCertificates } from './renew-certificates.js';
import { recordsOf } from '../session/cluster-session.js';

const order = [null, 'prepared', 'a', 'b', 'clean-up', null];

/** A renewal of two stages that nodes read; it is killed at the nth write. */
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

const groundHere = () => {
  const { session, said } = testSession(account({}));
  return { session: { ...session, interrupts: neverInterrupted() }, said };
};

test('a stage is written only once every node has the one before, and each has an edition of its own', async () => {
  const { session } = groundHere();
  const story: string[] = [];
  const renewal = renewalOf(story);
  const code = await inStages(await readSecretsNote(recordsOf(session)), {
    bring: async () => {
      story.push(`every node has edition ${String((await readSecretsNote(recordsOf(session))).edition)}`);
      return 0;
    },
    write: (note) => writeSecrets(session, { renewal, note, direction: 'forward' }),
  });
  expect(code).toBe(0);
  expect(story).toEqual([
    ...['every node has edition 0', 'none → prepared', 'prepared → a'],
    ...['every node has edition 1', 'a → b'],
    ...['every node has edition 2', 'b → clean-up', 'clean-up → none'],
  ]);
  expect(await readSecretsNote(recordsOf(session))).toEqual({ edition: 2, stage: null, writing: null });
});

// Safety rule: a node that is out, or has older secrets, would be refused by all others after the next stage.
test('nothing is written when not every node could be brought to what is stored', async () => {
  let writes = 0;
  const write = (note: SecretsNote): Promise<SecretsNote> => {
    writes += 1;
    return Promise.resolve(note);
  };
  const note = { edition: 1, stage: 'a', writing: null };
  expect(await inStages(note, { bring: () => Promise.resolve(3), write })).toBe(3);
  expect(writes).toBe(0);
});

test('a stage that was begun is finished first, also when the renewal is to be undone', async () => {
  const { session } = groundHere();
  const steps: string[] = [];
  const go = async (renewal: Rotation, direction: RenewalDirection): Promise<SecretsNote> =>
    writeSecrets(session, { renewal, note: await readSecretsNote(recordsOf(session)), direction });
  await go(renewalOf(steps), 'forward');
  await expect(go(renewalOf([], 1), 'forward')).rejects.toThrow('killed');
  expect(await readSecretsNote(recordsOf(session))).toEqual({ edition: 1, stage: 'a', writing: { to: 'b' } });
  expect(await go(renewalOf(steps), 'back')).toEqual({ edition: 2, stage: 'b', writing: null });
  expect(steps.at(-1)).toBe('a → b');
  expect(await go(renewalOf(steps), 'back')).toEqual({ edition: 3, stage: 'a', writing: null });
});

// Safety rule: of two commands the second one has not seen that every node has what the first one wrote.
test('who was overtaken writes nothing', async () => {
  const { session } = groundHere();
  const steps: string[] = [];
  const note = await readSecretsNote(recordsOf(session));
  await writeSecrets(session, { renewal: renewalOf(steps), note, direction: 'forward' });
  const late = writeSecrets(session, { renewal: renewalOf(steps), note, direction: 'forward' });
  await expect(late).rejects.toThrow('Another command went on with this renewal meanwhile.');
  expect(steps).toEqual(['none → prepared', 'prepared → a']);
});

test('a stage that may not begin is not noted, so that the way back stays open', async () => {
  const { session } = groundHere();
  const steps: string[] = [];
  const renewal = { ...renewalOf(steps), check: () => Promise.reject(new Error('an agent is away')) };
  const note = await readSecretsNote(recordsOf(session));
  const begun = writeSecrets(session, { renewal, note, direction: 'forward' });
  await expect(begun).rejects.toThrow('an agent is away');
  expect(steps).toEqual([]);
  expect(await readSecretsNote(recordsOf(session))).toEqual(note);
});

// Safety rule: said before there are new files, it would lock out every application that waits for them.
test('that applications are ready counts for the stage at which it was said', async () => {
  const { session } = groundHere();
  const told: string[] = [];
  const renewal: Rotation = {
    ...renewalOf([]),
    check: (_, { from }, { applications }) => {
      told.push(`${from ?? 'none'}: ${String(applications)}`);
      return Promise.resolve();
    },
  };
  const go = async (readyAt: string | null): Promise<SecretsNote> =>
    writeSecrets(session, {
      renewal,
      note: await readSecretsNote(recordsOf(session)),
      direction: 'forward',
      readyAt,
    });
  await go(null);
  await go('prepared');
  await go('b');
  expect(told).toEqual(['none: unknown', 'prepared: unknown', 'a: unknown', 'b: ready', 'clean-up: unknown']);
  await expect(renewCertificates(session, 'applications-ready')).rejects.toThrow('waits for applications');
});

test('nothing is undone where no renewal is under way', async () => {
  const { session } = groundHere();
  const renewal = renewalOf([]);
  const there = {
    ...session,
    release: { ...session.release, service: { ...session.release.service, renewal } },
  };
  await expect(renewCertificates(there, 'undo')).rejects.toThrow('there is nothing to undo');
});

test('nodes read what somebody has stored with an edition of its own, and no renewal begins meanwhile', async () => {
  const { session } = groundHere();
  const write = async (): Promise<SecretsNote> =>
    writeSecrets(session, {
      renewal: reread,
      note: await readSecretsNote(recordsOf(session)),
      direction: 'forward',
    });
  expect(await write()).toEqual({ edition: 1, stage: 'reread', writing: null });
  await expect(renewCertificates(session, 'renew')).rejects.toMatchObject({
    message: 'Another renewal is not finished.',
    next: 'npx infra-v1 renew-certificates --reread',
  });
  expect(await write()).toEqual({ edition: 1, stage: null, writing: null });
});

test('an authority that is being replaced is said with its stage, and has its own command', async () => {
  const { session: from } = groundHere();
  const session = { ...from, release: { ...from.release, service: consul } };
  await writeSecretsNote(recordsOf(session), { edition: 1, stage: 'authority-trusted', writing: null });
  expect(
    renewalCautions(await readSecretsNote(recordsOf(session)), session.release.service, session.typed),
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
  await expect(renewCertificates(from, 'renew')).rejects.toThrow('that infra-v1 does not know');
  await writeSecretsNote(recordsOf(from), { edition: 1, stage: null, writing: null });
  await expect(renewCertificates(from, 'authority')).rejects.toThrow(
    'consul of infra-v1 has no authority that is replaced on its own.',
  );
});
