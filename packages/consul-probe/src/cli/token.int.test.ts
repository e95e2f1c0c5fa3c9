import { randomUUID } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pollUntil } from '@moult/member-fixture';
import { httpTransport } from '@moult/member-probe';
import { consulClient } from '../client/client.js';
import { readGuard } from '../guard/guard.js';
import { Cluster } from '../test-support/cluster.js';
import { command, running } from '../test-support/command.js';
import { observeUntil } from '../test-support/observe-health.js';
import { describeMemberReason } from '../health/reason.js';

/** The ACL rules that the README lists for the probe's token. */
const rules = [
  'agent_prefix "" { policy = "read" }',
  'node_prefix "" { policy = "read" }',
  'operator = "read"',
  'key_prefix "moult/watch/" { policy = "write" }',
].join('\n');

describe('with ACLs enabled', () => {
  const master = randomUUID();
  let cluster: Cluster;
  let folder: string;
  let addresses: readonly string[];
  let path: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'consul-acl-'));
    path = join(folder, 'token');
    cluster = await Cluster.start({ token: master });
    addresses = cluster.members.flatMap(({ url }) => ['--address', url]);
    await writeFile(path, await limitedToken(cluster, master), { mode: 0o600 });
    await observeUntil(cluster, 'health', ({ kind }) => kind === 'healthy');
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  });

  it('check without a token reports unknown health and the refused request', async () => {
    const { code, err } = await command('check', ...addresses);
    expect(code).toBe(1);
    expect(err).toContain(
      describeMemberReason({
        kind: 'silent',
        heard: 'no-rights',
        because: '403 Permission denied (GET /v1/agent/self)',
      }),
    );
  });

  it('the settings of the guard are read with the token described', async () => {
    const host = cluster.members[0]?.spec.address ?? '';
    const transport = httpTransport({ scheme: 'http', host, port: 8500 });
    const client = consulClient(transport, { token: await readFile(path, 'utf8') });
    expect(await readGuard(client)).toMatchObject({ kind: 'off' });
  });

  it('check and watch need no more than the token described', async () => {
    expect(await command('check', '--token-file', path, ...addresses)).toMatchObject({ code: 0, err: '' });
    await using watching = running('watch', '--token-file', path, ...addresses);
    await pollUntil('writes', () =>
      Promise.resolve(
        watching.lines().some((line) => /writes [1-9]\d* ok, 0 failed/.test(line)) ? true : null,
      ),
    );
    expect(await watching.interrupt()).toMatchObject({ code: 0, err: '' });
  });
});

/** Creates a token with only the documented rules, using the management token. */
async function limitedToken(cluster: Cluster, master: string): Promise<string> {
  const put = async (what: string, body: unknown): Promise<{ ID?: string; SecretID?: string }> => {
    const answer = await fetch(`${cluster.members[0]?.url ?? ''}/v1/acl/${what}`, {
      method: 'PUT',
      headers: { 'x-consul-token': master },
      body: JSON.stringify(body),
    });
    if (!answer.ok) throw new Error(`${what}: ${String(answer.status)} ${await answer.text()}`);
    return (await answer.json()) as { ID?: string; SecretID?: string };
  };
  // The ACL system becomes ready shortly after the leader election.
  const policy = await pollUntil('access control', () =>
    put('policy', { Name: 'probe', Rules: rules }).catch(() => null),
  );
  const { SecretID } = await put('token', { Policies: [{ ID: policy.ID }] });
  return SecretID ?? '';
}
