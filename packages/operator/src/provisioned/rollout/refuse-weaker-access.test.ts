import { expect, test } from 'vitest';
import { consul } from '@moult/consul-probe/service';
import { create } from '../commands/create.js';
import { checkUpgrade } from '../../testing/check-upgrade.js';
import { type ClusterSession, secretsOf } from '../session/cluster-session.js';
import { account, testSession } from '../../testing/test-session.js';
import { refuseWeakerAccess } from './refuse-weaker-access.js';

/** A session of a release that knows nothing of tokens, and a cluster whose servers were told this of them. */
function groundWith(mode: string | null): ClusterSession {
  const { session } = testSession(account({}));
  const Parameters = mode === null ? [] : [{ Name: '/moult/prod/consul/acl-mode', Value: mode }];
  session.clients.ssm.send = () => Promise.resolve({ Parameters });
  return session;
}

// Safety rule: with such an image a node lets everybody read and write everything.
test.each(['allow', 'deny'])('no image takes a node over that would ask for no token (%s)', async (mode) => {
  const judged = checkUpgrade(groundWith(mode));
  await expect(judged).rejects.toMatchObject({
    exitCode: 4,
    message: expect.stringContaining(
      'the image of infra-v1 does not support: it would allow access without one',
    ) as string,
  });
});

// Safety rule: the first node with such an image would be out, and the roll would stop there.
test.each(['use', 'require'])('no image takes a node over that would be refused (%s)', async (told) => {
  const session = groundWith(null);
  const Parameters = [{ Name: '/moult/prod/consul/rpc-tls', Value: told }];
  session.clients.ssm.send = () => Promise.resolve({ Parameters });
  await expect(checkUpgrade(session)).rejects.toMatchObject({
    exitCode: 4,
    message: expect.stringContaining(
      'which the image of infra-v1 does not support: they would refuse it',
    ) as string,
  });
});

// Safety rule: `destroy` keeps the data, and with it what only those with a token could read.
test('no image begins on data that is left of a cluster with tokens if it would ask for none', async () => {
  await expect(create(groundWith('deny'))).rejects.toThrow('it would allow access without one');
});

test('a cluster that was created with tokens and TLS for RPC is refused for its tokens, which nothing takes back', async () => {
  const session = groundWith(null);
  const told = { 'acl-mode': 'deny', 'rpc-tls': 'require' };
  const Parameters = Object.entries(told).map(([name, Value]) => ({
    Name: `/moult/prod/consul/${name}`,
    Value,
  }));
  session.clients.ssm.send = () => Promise.resolve({ Parameters });
  await expect(checkUpgrade(session)).rejects.toThrow('it would allow access without one');
});

// Safety rule: what is lost would be read as "nobody needs a token", and the older image would be let in.
test('while it is unknown whether members ask for a token, no image takes a node over', async () => {
  const session = groundWith(null);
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
    await expect(refuseWeakerAccess(secretsOf(one), one.release, one.typed)).rejects.toThrow(
      'acl-mode, rpc-tls are missing',
    );
});

test('where tokens do not count, or the image knows them, other things decide', async () => {
  const session = groundWith('deny');
  const release = { ...session.release, service: consul };
  // Here the account has none.
  for (const other of [groundWith(null), groundWith('off'), { ...session, release }])
    await expect(checkUpgrade(other)).rejects.toThrow('volume vol-0a was not found');
});
