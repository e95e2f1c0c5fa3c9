import { expect, test } from 'vitest';
import { etcd as etcdDefinition } from '@moult/etcd-probe/service';
import { chooseSpec } from './choose-spec.js';
import { account, testSession, description } from '../../testing/test-session.js';
import {
  isSettled,
  neverRenewed,
  readSecretsNote,
  renewalCautions,
  userDataOf,
  writeSecretsNote,
} from '../../state/secrets-note.js';
import { recordsOf } from '../session/cluster-session.js';

const stage = { edition: 2, stage: 'both-trusted', writing: null };

test('a cluster without a note was never rotated, and its user data is unchanged', async () => {
  const { session } = testSession(account({}));
  expect(await readSecretsNote(recordsOf(session))).toEqual(neverRenewed);
  expect(isSettled(neverRenewed)).toBe(true);
  expect(
    renewalCautions(await readSecretsNote(recordsOf(session)), session.release.service, session.hints),
  ).toEqual([]);
  for (const text of ['', '#!/bin/sh\n']) expect(userDataOf(text, neverRenewed)).toBe(text);
});

// Safety rule: only the edition comment in the user data makes nodes be replaced between two stages of a rotation.
test('every edition of the secrets has different user data, in a comment line', () => {
  expect(userDataOf('#!/bin/sh\n', { edition: 1 })).toBe('#!/bin/sh\n# moult secrets-edition=1\n');
  expect(userDataOf('#!/bin/sh', { edition: 2 })).toBe('#!/bin/sh\n# moult secrets-edition=2\n');
});

test('the stack launches instances for the recorded edition', async () => {
  const { session } = testSession(account({}));
  expect((await chooseSpec(session, description)).spec.userData).toBe('');
  await writeSecretsNote(recordsOf(session), stage);
  expect((await chooseSpec(session, description)).spec.userData).toBe('# moult secrets-edition=2\n');
});

test('an unfinished rotation is reported with the command that continues it', async () => {
  const { session } = testSession(account({}));
  const there = {
    ...session,
    release: { ...session.release, service: { ...etcdDefinition, name: 'consul' } },
  };
  await writeSecretsNote(recordsOf(there), stage);
  expect(await readSecretsNote(recordsOf(there))).toEqual(stage);
  expect(renewalCautions(stage, there.release.service, there.hints)).toEqual([
    'The rotation of certificates and keys is not finished: the old and the new CAs are trusted. To continue: npx infra-v1 renew-certificates',
  ]);
});

test('an unfinished --reread is reported with its own command', async () => {
  const { session } = testSession(account({}));
  await writeSecretsNote(recordsOf(session), { ...stage, stage: 'reread' });
  expect(
    renewalCautions(await readSecretsNote(recordsOf(session)), session.release.service, session.hints),
  ).toEqual([expect.stringMatching(/renew-certificates --reread$/)]);
});

test('a damaged note is an error that names the object, and does not count as missing', async () => {
  const { session } = testSession(account({}));
  await writeSecretsNote(recordsOf(session), { ...stage, edition: -1 });
  await expect(readSecretsNote(recordsOf(session))).rejects.toThrow(
    's3://moult-state/moult/prod/consul/secrets.json',
  );
});
