import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { newClients } from '@moult/aws';
import type { ClientOptions } from '@moult/aws/internal';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { withAdoptedAccount } from '../adopted/cluster/account.js';
import { neverInterrupted } from '../messages/interrupts.js';
import { runPreflightChecks } from '../commands/preflight/run.js';
import { setUpAccount } from '../commands/setup/setup.js';
import { openSession, type SessionOptions } from '../provisioned/session/open-session.js';
import { Terraform } from '../provisioned/terraform/terraform.js';
import { awsClients } from '../testing/aws-clients.js';
import { recordedSession } from '../testing/recorded-session.js';
import type { CloudAccess } from './cloud-access.js';
import { createTestFrontend } from '../testing/test-frontend.js';
import * as commandSetup from './command-setup.js';

beforeEach(() => {
  // Commands keep their local files in the working folder.
  const folder = mkdtempSync(join(tmpdir(), 'moult-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  vi.spyOn(process, 'cwd').mockReturnValue(folder);
});
afterEach(() => vi.restoreAllMocks());

const [own, other] = ['111111111111', '222222222222'];

interface Request {
  readonly hostname: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
}

/**
 * An AWS in which the caller's account is `own`, and every bucket is empty and open to it. As S3 does, it answers 403 if a request expects
 * another owner. Nothing uses the network.
 */
function openAws(owner: string, { deniesHead = false } = {}) {
  const accepted: string[] = [];
  const reply = (statusCode: number, xml = '') =>
    Promise.resolve({ response: { statusCode, headers: {}, body: Buffer.from(xml) } });
  const fail = (statusCode: number, code: string) =>
    reply(statusCode, `<Error><Code>${code}</Code><Message>${code}</Message></Error>`);
  const identity = `<Account>${own}</Account><Arn>arn:aws:iam::${own}:root</Arn>`;
  const handle = ({ hostname, method, headers }: Request) => {
    if (hostname.startsWith('sts.'))
      return reply(
        200,
        `<Response><GetCallerIdentityResult>${identity}</GetCallerIdentityResult></Response>`,
      );
    if (hostname.startsWith('ec2.')) return reply(200, '<Response></Response>');
    if (!hostname.includes('s3.')) return reply(200, '{}');
    const expected = headers['x-amz-expected-bucket-owner'];
    if (method === 'HEAD' && (deniesHead || (expected ?? owner) !== owner)) return reply(403);
    if ((expected ?? owner) !== owner) return fail(403, 'AccessDenied');
    accepted.push(`${method} ${expected ?? 'any owner'}`);
    return method === 'GET' ? fail(404, 'NoSuchKey') : reply(200);
  };
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const client = { region: 'eu-central-1', credentials, requestHandler: { handle } } as ClientOptions;
  const cloud: CloudAccess = { kind: 'aws', client, env: {}, backend: [] };
  return { cloud, accepted };
}

function sessionOptions(cloud: CloudAccess, settings: object): SessionOptions {
  const { config, release, hints } = recordedSession().session;
  return {
    frontend: createTestFrontend(),
    config: { ...config, stateBucket: 'state', ...settings },
    release,
    cloud,
    hints,
    lifetime: { kind: 'lasting' },
    environment: {},
    say: () => undefined,
    interrupts: neverInterrupted(),
  };
}

const write = () => new PutObjectCommand({ Bucket: 'state', Key: 'lease', Body: '' });

async function writeAsCreated(cloud: CloudAccess, settings: object = {}): Promise<void> {
  await using session = await openSession(sessionOptions(cloud, settings));
  await session.clients.s3.send(write());
}

async function writeAsAdopted(cloud: CloudAccess, settings: object = {}): Promise<void> {
  vi.spyOn(commandSetup, 'withCloud').mockImplementation((_, work) => work(cloud, neverInterrupted()));
  const options = { region: 'eu-central-1', stateBucket: 'state', ...settings };
  const { hints } = recordedSession().session;
  await withAdoptedAccount(
    { options, hints, environment: {}, services: [], frontend: createTestFrontend() },
    async ({ clients }) => {
      await clients.s3.send(write());
      return 0;
    },
  );
}

const refusal = { reasons: ['state-bucket-owner'] };

describe.each([
  ['a created cluster', writeAsCreated],
  ['an adopted cluster', writeAsAdopted],
])('a command for %s', (_, run) => {
  test("refuses another account's bucket, although that grants access", async () => {
    const { cloud, accepted } = openAws(other);
    await expect(run(cloud)).rejects.toMatchObject(refusal);
    expect(accepted).toEqual(['HEAD any owner']);
  });

  test('uses nothing of a foreign bucket that hides from the check', async () => {
    const { cloud, accepted } = openAws(other, { deniesHead: true });
    await expect(run(cloud)).rejects.toThrow('AccessDenied');
    expect(accepted).toEqual([]);
  });

  test.each([
    [own, {}, false],
    [own, {}, true],
    [other, { stateBucketOwner: other }, false],
  ])('names the owner %s in every request (%j, %s)', async (owner, settings, deniesHead) => {
    const { cloud, accepted } = openAws(owner, { deniesHead });
    await run(cloud, settings);
    expect(accepted).toContain(`PUT ${owner}`);
    expect(accepted.filter((request) => !request.endsWith(owner))).toEqual([]);
  });
});

test("infra-setup refuses another account's bucket before Terraform runs", async () => {
  const init = vi.spyOn(Terraform.prototype, 'init').mockRejectedValue(new Error('Terraform ran'));
  const { cloud } = openAws(other);
  const parts = { cloud, region: 'eu-central-1', home: '/nowhere', say: () => undefined };
  await expect(setUpAccount({ ...parts, interrupts: neverInterrupted() })).rejects.toMatchObject(refusal);
  expect(init).not.toHaveBeenCalled();
});

test("preflight refuses another account's bucket, and reads no state from it", async () => {
  const { cloud, accepted } = openAws(other);
  const { s3, sts } = newClients(cloud.client);
  const findings = await runPreflightChecks(sessionOptions(cloud, {}), { ...awsClients({}), s3, sts });
  expect(findings.find(({ subject }) => subject === 'state bucket')).toMatchObject({ state: 'refused' });
  expect(accepted).toEqual(['HEAD any owner']);
});
