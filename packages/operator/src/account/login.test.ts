import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Clients } from '@moult/aws/internal';
import { newLoginKey } from '@moult/aws/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { awsClients } from '../testing/aws-clients.js';
import { loginFor } from './login.js';

const operator = newLoginKey('operator');
const other = newLoginKey('other');
const wanted = operator.publicKey.split(' ').slice(0, 2).join(' ');
const keyPair = 'operator';
let home = '';

beforeAll(async () => (home = await mkdtemp(join(tmpdir(), 'moult-login-'))));
afterAll(() => rm(home, { recursive: true, force: true }));

function clientsWith(publicKey: string | null): Pick<Clients, 'ec2Reads'> {
  const send = () => Promise.resolve({ KeyPairs: [{ KeyName: keyPair, PublicKey: publicKey ?? undefined }] });
  return { ec2Reads: { send } as unknown as Clients['ec2Reads'] };
}

async function put(name: string, text: string): Promise<string> {
  const path = join(home, name);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
  return path;
}

function field(bytes: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** An SSH agent that answers every request with its list of keys (IETF draft "SSH Agent Protocol", 3.5). */
async function agentOf(...keys: readonly string[]): Promise<AsyncDisposable & { readonly socket: string }> {
  const socket = join(home, `agent-${String(Math.random()).slice(2)}`);
  const identities = keys.map((key) => {
    const blob = Buffer.from(key.split(' ')[1] ?? '', 'base64');
    return Buffer.concat([field(blob), field(Buffer.from('comment'))]);
  });
  const answer = field(Buffer.concat([Buffer.from([12, 0, 0, 0, keys.length]), ...identities]));
  const open = new Set<Socket>();
  const server = createServer((stream) => {
    open.add(stream);
    stream.on('error', () => undefined);
    stream.once('data', () => stream.write(answer));
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  return {
    socket,
    [Symbol.asyncDispose]: async () => {
      for (const one of open) one.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

test("the key of the key pair is offered before the agent's other keys", async () => {
  await using agent = await agentOf(other.publicKey, operator.publicKey);
  const env = { HOME: home, SSH_AUTH_SOCK: agent.socket };
  expect(await loginFor({ keyPair }, clientsWith(operator.publicKey), env)).toEqual({
    kind: 'agent',
    socket: agent.socket,
    first: wanted,
  });
});

test('a public key as identity file is refused, unless an agent holds its private key', async () => {
  const identityFile = await put('key.pub', operator.publicKey);
  const clients = clientsWith(operator.publicKey);
  await expect(loginFor({ keyPair, identityFile }, clients, { HOME: home })).rejects.toThrow(
    `${identityFile}: this is a public key, and a login needs the private one.`,
  );
  await using agent = await agentOf(operator.publicKey);
  const env = { HOME: home, SSH_AUTH_SOCK: agent.socket };
  expect(await loginFor({ keyPair, identityFile }, clients, env)).toMatchObject({
    kind: 'agent',
    first: wanted,
  });
});

test('an identity file may start with ~, and the agent is the fallback', async () => {
  await put('mine', operator.privateKey);
  const env = { HOME: home, SSH_AUTH_SOCK: '/tmp/agent' };
  expect(await loginFor({ keyPair, identityFile: '~/mine' }, clientsWith(operator.publicKey), env)).toEqual({
    kind: 'key',
    privateKey: operator.privateKey,
    file: join(home, 'mine'),
    agent: '/tmp/agent',
  });
});

test('the error for a key with a passphrase suggests ssh-add', async () => {
  const identityFile = await put('locked', '-----BEGIN OPENSSH PRIVATE KEY-----\nsealed\n');
  await expect(
    loginFor({ keyPair, identityFile }, clientsWith(operator.publicKey), { HOME: home }),
  ).rejects.toMatchObject({ next: `ssh-add ${identityFile}` });
});

test('without an agent, the files and agents of ~/.ssh/config are searched', async () => {
  const clients = clientsWith(operator.publicKey);
  const env = { HOME: home, SSH_AUTH_SOCK: '' };
  await expect(loginFor({ keyPair }, clients, env)).rejects.toThrow('No SSH key was found');
  await using agent = await agentOf(other.publicKey);
  await put(
    '.ssh/config',
    `# mine\r\nInclude conf.d/*.conf\r\nHost *\r\n  IdentityAgent "${agent.socket}"\r\n`,
  );
  await put(
    '.ssh/conf.d/work.conf',
    'Host 10.*\n  identityfile=~/keys/work key\n  IdentityFile "~/keys/work"',
  );
  await expect(loginFor({ keyPair }, clients, env)).rejects.toThrow('the SSH agent does not hold the key');
  await put('keys/work', operator.privateKey);
  expect(await loginFor({ keyPair }, clients, env)).toEqual({
    kind: 'key',
    privateKey: operator.privateKey,
    file: join(home, 'keys/work'),
  });
});

test('the error for a wrong key file names the flag and the variable', async () => {
  const identityFile = await put('wrong', other.privateKey);
  await expect(
    loginFor({ keyPair, identityFile }, clientsWith(operator.publicKey), { HOME: home }),
  ).rejects.toThrow(
    /wrong does not hold .*; specify the right file with --identity-file or MOULT_IDENTITY_FILE\.$/,
  );
});

test('a key pair that EC2 does not have is refused by name', async () => {
  const clients = awsClients({ DescribeKeyPairsCommand: {} });
  await expect(loginFor({ keyPair }, clients, { HOME: home })).rejects.toMatchObject({
    reasons: ['key-pair-not-found'],
    message: 'EC2 has no key pair operator in this region.',
  });
});
