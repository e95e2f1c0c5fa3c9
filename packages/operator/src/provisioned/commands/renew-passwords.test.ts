import { GetObjectCommand } from '@aws-sdk/client-s3';
import { objectText } from '@moult/aws';
import { expect, test } from 'vitest';
import { type ClusterSession, recordsLocation } from '../session/cluster-session.js';
import type { ApplicationAccess } from '@moult/service';
import { account, testSession, description } from '../../testing/test-session.js';
import { neverInterrupted } from '../../program/interrupts.js';
import { renewCertificates } from './renew-certificates.js';

type Renew = NonNullable<ApplicationAccess['renewPasswords']>;

function sessionWith(renewPasswords?: Renew): {
  readonly session: ClusterSession;
  readonly said: readonly string[];
} {
  const { session, said } = testSession(account({}));
  const access = (renewPasswords === undefined ? {} : { renewPasswords }) as ApplicationAccess;
  const release = { ...session.release, service: { ...session.release.service, access } };
  return { session: { ...session, release, interrupts: neverInterrupted() }, said };
}

// Safety rule: passwords are rotated under the lease, because a run in progress still authenticates with the old ones.
test("passwords are rotated under the cluster's lease, and their location is printed", async () => {
  const held: string[] = [];
  const { session, said } = sessionWith(async (place) => {
    const { bucket: Bucket, prefix } = recordsLocation(session);
    const lease = await session.clients.s3.send(new GetObjectCommand({ Bucket, Key: `${prefix}lease.json` }));
    held.push(`${place.description.cluster}: ${(await objectText(lease, 'lease')) ?? ''}`);
    return { kind: 'renewed', users: ['operator', 'root'] };
  });
  expect(await renewCertificates(session, 'passwords')).toBe(0);
  expect(held).toEqual([expect.stringMatching(new RegExp(`^${description.cluster}: .*"ada"`))]);
  expect(said[0]).toBe(
    'done: new passwords of operator and root are in use, and stored in SSM below /moult/prod/consul-access/',
  );
});

test('a refusal names the next command, and a service without such passwords is refused', async () => {
  const refused: Renew = () =>
    Promise.resolve({ kind: 'refused', because: 'No login.', next: { command: 'access', args: 'enable' } });
  await expect(renewCertificates(sessionWith(refused).session, 'passwords')).rejects.toMatchObject({
    message: 'No login.',
    next: 'npx infra-v1 access enable',
  });
  await expect(renewCertificates(sessionWith().session, 'passwords')).rejects.toThrow(
    'consul of infra-v1 has no passwords that this command rotates.',
  );
});
