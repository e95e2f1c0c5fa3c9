import { expect, test } from 'vitest';
import { consul } from '@moult/consul-probe/service';
import { create } from './create.js';
import { checkUpgrade } from '../../testing/check-upgrade.js';
import { type ClusterSession, secretsOf } from '../session/cluster-session.js';
import { account, testSession } from '../../testing/test-session.js';
import { refuseWeakerAccess } from './refuse-weaker-access.js';

/** A session of a release without ACL support, on a cluster whose stored ACL mode is `mode`. */
function sessionWith(mode: string | null): ClusterSession {
  const { session } = testSession(account({}));
  const Parameters = mode === null ? [] : [{ Name: '/moult/prod/consul/acl-mode', Value: mode }];
  session.clients.ssm.send = () => Promise.resolve({ Parameters });
  return session;
}

// Safety rule: a node with an image that lacks ACL support would allow anonymous reads and writes.
test.each(['allow', 'deny'])('an image without ACL support is refused (%s)', async (mode) => {
  const judged = checkUpgrade(sessionWith(mode));
  await expect(judged).rejects.toMatchObject({
    exitCode: 4,
    message: expect.stringContaining(
      'the image of infra-v1 does not support: it would allow access without one',
    ) as string,
  });
});

// Safety rule: the other servers would reject the first node whose image lacks TLS for RPC, and the rollout would halt.
test.each(['use', 'require'])('an image without TLS for RPC is refused (%s)', async (told) => {
  const session = sessionWith(null);
  const Parameters = [{ Name: '/moult/prod/consul/rpc-tls', Value: told }];
  session.clients.ssm.send = () => Promise.resolve({ Parameters });
  await expect(checkUpgrade(session)).rejects.toMatchObject({
    exitCode: 4,
    message: expect.stringContaining(
      'which the image of infra-v1 does not support: they would reject its connections',
    ) as string,
  });
});

// Safety rule: `destroy` keeps the data, including what only token holders could read.
test('an image without ACL support is refused on the kept data of a cluster with ACLs', async () => {
  await expect(create(sessionWith('deny'))).rejects.toThrow('it would allow access without one');
});

test('a cluster with ACLs and TLS for RPC is refused for its ACLs, which cannot be disabled', async () => {
  const session = sessionWith(null);
  const told = { 'acl-mode': 'deny', 'rpc-tls': 'require' };
  const Parameters = Object.entries(told).map(([name, Value]) => ({
    Name: `/moult/prod/consul/${name}`,
    Value,
  }));
  session.clients.ssm.send = () => Promise.resolve({ Parameters });
  await expect(checkUpgrade(session)).rejects.toThrow('it would allow access without one');
});

// Safety rule: a lost secret would be read as "no authentication", and the older image would be accepted.
test('every image is refused while it is unknown whether members require a token', async () => {
  const session = sessionWith(null);
  const release = { ...session.release, service: consul };
  const folders = {
    '/moult/prod/consul': ['gossip-key'],
    '/moult/prod/consul-access': ['https-authority'],
  };
  session.clients.ssm.send = ({
    input: { Path },
  }: {
    readonly input: { readonly Path: keyof typeof folders };
  }) => Promise.resolve({ Parameters: folders[Path].map((name) => ({ Name: `${Path}/${name}` })) });
  for (const one of [session, { ...session, release }])
    await expect(refuseWeakerAccess(secretsOf(one), one.release, one.hints)).rejects.toThrow(
      'acl-mode, rpc-tls are missing',
    );
});

test('the check passes if ACLs are off or the image supports them', async () => {
  const session = sessionWith('deny');
  const release = { ...session.release, service: consul };
  // The upgrade gets past the check, and fails later on the missing volume.
  for (const other of [sessionWith(null), sessionWith('off'), { ...session, release }])
    await expect(checkUpgrade(other)).rejects.toThrow('volume vol-0a was not found');
});
