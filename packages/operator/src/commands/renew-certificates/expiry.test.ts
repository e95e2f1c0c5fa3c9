import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openSession, type SessionOptions } from '../../provisioned/session/open-session.js';
import { clusterTags, recordedSession } from '../../testing/recorded-session.js';
import { saveLocalSnapshots, withFullHash } from '../../testing/local-snapshots.js';
import { openThrowaway } from '../rehearse/throwaway.js';
import { pruneLocalSnapshots, runInAccount as sweepAll } from '../sweep/run.js';
import { createTestFrontend } from '../../testing/test-frontend.js';

function tagSet(tags: Readonly<Record<string, string>>): string {
  const items = clusterTags(tags).map(
    ({ Key, Value }) => `<item><key>${Key}</key><value>${Value}</value></item>`,
  );
  return `<tagSet>${items.join('')}</tagSet>`;
}

const past = '2020-01-01T00:00:00Z';
const future = '2999-01-01T00:00:00Z';
const volumes = [
  { environment: 'prod' },
  { environment: 'expired', expires: past },
  { environment: 'current', expires: future },
];
const snapshotTags = tagSet({ plan: 'earlier-plan', 'keep-until': past });
const results: Readonly<Record<string, string>> = {
  GetCallerIdentity: '<Account>123456789012</Account><Arn>arn:aws:iam::123456789012:user/ada</Arn>',
  DescribeVolumes: `<volumeSet>${volumes.map((tags) => `<item><volumeId>vol-${tags.environment}</volumeId>${tagSet(tags)}</item>`).join('')}</volumeSet>`,
  DescribeSnapshots: `<snapshotSet><item><snapshotId>snap-1</snapshotId>${snapshotTags}</item></snapshotSet>`,
};

interface Request {
  readonly method: string;
  readonly headers: object;
  readonly query: object;
  readonly body?: string;
}

/** `openSession` creates its own clients, so this account is faked at the HTTP level. It records writes to EC2, IAM and S3. */
function httpAccount(): { readonly options: SessionOptions; readonly writes: readonly string[] } {
  const writes: string[] = [];
  const reply = (statusCode: number, xml: string) =>
    Promise.resolve({ response: { statusCode, headers: {}, body: Buffer.from(xml) } });
  const handle = ({ method, headers, query, body }: Request) => {
    if (method === 'HEAD' || 'list-type' in query) return reply(200, '<ListBucketResult></ListBucketResult>');
    if (method === 'GET') return reply(404, '<Error><Code>NoSuchKey</Code></Error>');
    // Answers SSM requests, which use JSON instead of XML.
    if ('x-amz-target' in headers) return reply(200, '{}');
    const action = new URLSearchParams(body).get('Action') ?? method;
    if (!/^(Describe|Get|List)/.test(action)) writes.push(action);
    const result = results[action] ?? '';
    // IAM and STS wrap their results, and EC2 does not.
    const content = action.startsWith('Describe') ? result : `<${action}Result>${result}</${action}Result>`;
    return reply(200, `<${action}Response>${content}</${action}Response>`);
  };
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const client = { region: 'us-east-1', credentials, requestHandler: { handle } };
  const { config, release, say, interrupts, hints } = recordedSession().session;
  const cloud = { kind: 'aws', client, env: {}, backend: [] } as const;
  const home = mkdtempSync(join(tmpdir(), 'moult-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  // A session looks for issued credentials in the working folder.
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(home);
  onTestFinished(() => cwd.mockRestore());
  return {
    options: {
      frontend: createTestFrontend(),
      config,
      release,
      say,
      interrupts,
      hints,
      cloud,
      home,
      environment: {},
    },
    writes,
  };
}

test('a dry run of the sweep command lists the expired environments and deletes nothing', async () => {
  const { options, writes } = httpAccount();
  const listed = (await sweepAll(options, { dryRun: true })).map(({ environment }) => environment);
  expect({ listed, writes }).toEqual({ listed: ['expired'], writes: [] });
});

test('sweep expires local snapshots, except those that an unfinished run may need', async () => {
  const home = mkdtempSync(join(tmpdir(), 'moult-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const folders = [join(home, 'prod/orders'), join(home, '_adopted/kv')];
  for (const folder of folders) {
    saveLocalSnapshots(folder, ['20200101T000000Z-a1-kv-1.db', 'b2-kv-1.db'], new Date(past));
    saveLocalSnapshots(folder, ['c3-kv-1.db'], new Date());
  }
  const swept = async (dryRun: boolean): Promise<readonly (readonly string[])[]> => {
    await using session = await openSession({ ...httpAccount().options, home });
    await pruneLocalSnapshots(session, { dryRun, swept: [] });
    return folders.map((folder) => readdirSync(join(folder, 'snapshots')));
  };
  expect((await swept(true)).flat()).toHaveLength(6);
  expect(await swept(false)).toEqual([
    [withFullHash('c3-kv-1.db')],
    ['b2-kv-1.db', 'c3-kv-1.db'].map(withFullHash),
  ]);
});

test('an expiry time on the command line does not make a lasting environment a throwaway', async () => {
  const { options } = httpAccount();
  await using session = await openSession({ ...options, config: { ...options.config, expires: future } });
  expect(session.lifetime).toEqual({ kind: 'lasting' });
});

test('a session is refused on a cluster of another service', async () => {
  const { options } = httpAccount();
  const release = { ...options.release, service: { ...options.release.service, name: 'etcd' } };
  const config = { ...options.config, cluster: 'consul' };
  await expect(openSession({ ...options, release, config })).rejects.toMatchObject({
    reasons: ['other-service'],
  });
});

test('a session is refused on a reserved name that a program passes', async () => {
  const { options } = httpAccount();
  const config = { ...options.config, cluster: 'consul-access' };
  await expect(openSession({ ...options, config })).rejects.toMatchObject({ reasons: ['invalid-input'] });
});

test('a named cluster has a local folder of its own', async () => {
  const { options } = httpAccount();
  await using session = await openSession({ ...options, config: { ...options.config, cluster: 'orders' } });
  expect(session.folder).toMatch(/prod.orders$/);
});

test('the cluster of a throwaway environment has its service’s name, also in printed commands', async () => {
  const { options } = httpAccount();
  const config = { ...options.config, cluster: 'orders' };
  const { session } = await openThrowaway({ ...options, config }, 1_000, 'test-1');
  expect(session.folder).toMatch(/test-1.consul$/);
  expect(session.hints.other('destroy').text).toContain('--cluster consul');
});
