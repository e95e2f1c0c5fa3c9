// @module-tag programs
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { TLSSocket } from 'node:tls';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { certificatesIn, newLoginKey } from '@moult/aws';
import { sshKeyPaths, loadConfigFile, mergeConfig, moultProgram, readKeyFile } from '@moult/cli';
import { runProgram as consulProbe } from '@moult/consul-probe';
import { runProgram as etcdProbe } from '@moult/etcd-probe';
import { parseFinalReads, parseHistory } from '@moult/history-checker';
import { loadDefinition } from '@moult/image-builder';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { ways } from './ways.js';

/** A file that users save, its clean contents, and a function that returns its parsed value or its error. */
interface Reader {
  readonly file: string;
  readonly clean: string;
  readonly read: (path: string) => Promise<unknown>;
}

const key = newLoginKey('operator');
/** A self-signed certificate for 127.0.0.1, which serves as the CA, the member's certificate and the client's. */
const pem = selfSigned();
const report = join(import.meta.dirname, '../../testdata/released/b7c8857/report.json');
const image = (script: string): string =>
  `export const image = { name: 'demo', version: '1', base: { name: 'debian-*', owners: ['1'] }, tests: [{ script: '${script}' }] };\n`;

const readers: Readonly<Record<string, Reader>> = {
  'a private key': { file: 'operator key', clean: key.privateKey, read: keyIn },
  'a public key': { file: 'key.pub', clean: `${key.publicKey.trim()}\n`, read: keyIn },
  'a token of Consul': { file: 'token', clean: 'a-token\n', read: tokenSent },
  'a password of etcd': { file: 'password', clean: 'pass word\n', read: passwordSent },
  'a history': {
    file: 'history.jsonl',
    clean:
      '{"format":"moult-history","version":1}\n{"client":"c1","key":"ü","kind":"write","value":"a","start":0,"end":1,"outcome":"ok"}\n',
    read: async (path) => parseHistory(await readFile(path)),
  },
  'final reads': {
    file: 'final.json',
    clean: '{\n  "m1": { "ü": { "value": "a" } }\n}\n',
    read: async (path) => parseFinalReads(await readFile(path)),
  },
  'a configuration of SSH': {
    file: 'config',
    clean: 'Host *\n  IdentityFile "~/our key"\n  IdentityAgent ~/agent\nHost b\n  IdentityFile ~/other\n',
    read: async (path) => {
      const home = dirname(path);
      await mkdir(join(home, '.ssh'));
      await rename(path, join(home, '.ssh/config'));
      const { files, agents } = await sshKeyPaths(home);
      return [...agents, ...files].map((one) => relative(home, one));
    },
  },
  'the authorities of a company': {
    file: 'our ca.pem',
    clean: pem.cert,
    read: (path) => {
      const text = certificatesIn({ AWS_CA_BUNDLE: path }, 'AWS_CA_BUNDLE') ?? '';
      return Promise.resolve(new X509Certificate(text).fingerprint256);
    },
  },
  'the authority of etcd': {
    file: 'ca.pem',
    clean: pem.cert,
    read: (path) => clientSeen({ ca: path }),
  },
  'a certificate for etcd': {
    file: 'client.pem',
    clean: pem.cert,
    read: (path) => clientSeen({ cert: path }),
  },
  'its key': {
    file: 'client-key.pem',
    clean: pem.key,
    read: (path) => clientSeen({ key: path }),
  },
  'a script of an image': {
    file: 'install it.sh',
    clean: '#!/bin/sh\nset -e\necho ü\n',
    read: async (path) => {
      await writeFile(join(dirname(path), 'image.ts'), image('install it.sh'));
      const { contents } = await loadDefinition(dirname(path));
      return contents.get('install it.sh')?.toString().trimEnd();
    },
  },
};

let folder = '';
beforeAll(async () => (folder = await mkdtemp(join(tmpdir(), 'moult saved '))));
afterAll(() => rm(folder, { recursive: true, force: true }));

async function saved(name: string, bytes: Uint8Array): Promise<string> {
  const own = await mkdtemp(join(folder, 'a folder '));
  await writeFile(join(own, name), bytes);
  return join(own, name);
}

describe.each(Object.entries(readers))('%s', (_, { file, clean, read }) => {
  test.each(ways)('saved %s is read like the clean file', async (_how, save) => {
    const expected = await read(await saved(file, Buffer.from(clean)));
    expect(expected).toBeDefined();
    expect(await read(await saved(file, save(clean)))).toEqual(expected);
  });
});

test.each(ways)('a report saved %s does not differ from itself', async (_how, save) => {
  const path = await saved('report.json', save(await readFile(report, 'utf8')));
  expect(await saidOfReport(path)).toMatchObject({ code: 0 });
});

/** Whether a file was saved as UTF-16, judging by its size. Node.js and its TypeScript loaders cannot read such files. */
const inUtf16 = ({ length }: Uint8Array, clean: string): boolean => length > 1.5 * clean.length;

test.each(ways)('a configuration saved %s is read, or refused for its encoding', async (_how, save) => {
  const clean = "export default { region: 'eu-west-1', keyPair: 'ops' };\n";
  const reading = loadConfigFile(dirname(await saved('moult.config.ts', save(clean))));
  if (inUtf16(save(clean), clean)) await expect(reading).rejects.toThrow(/moult\.config\.ts .*UTF-16.*UTF-8/);
  else expect((await reading).values).toEqual({ region: 'eu-west-1', keyPair: 'ops' });
});

test.each(ways)('an image definition saved %s is read, or refused for its encoding', async (_how, save) => {
  const clean = image('install.sh');
  const path = await saved('image.ts', save(clean));
  await writeFile(join(dirname(path), 'install.sh'), 'true\n');
  const reading = loadDefinition(dirname(path));
  if (inUtf16(save(clean), clean)) await expect(reading).rejects.toThrow(/image\.ts: .*UTF-16.*UTF-8/);
  else expect((await reading).definition.name).toBe('demo');
});

test.each([
  ['an environment file with Windows line endings', (value: string) => `${value}\r`],
  ['a copy with spaces around it', (value: string) => ` ${value}  `],
  ['a file with a byte-order mark', (value: string) => `\ufeff${value}`],
])('a value from %s is read correctly as a variable and as a flag', (_how, as) => {
  const typed = {
    environment: ['ENV', 'prod'],
    region: ['AWS_REGION', 'eu-west-1'],
    zones: ['MOULT_ZONES', 'a,b,c'],
    nodes: ['MOULT_NODES', '5'],
    keyPair: ['MOULT_KEY_PAIR', 'ops'],
    operatorCidr: ['MOULT_OPERATOR_CIDR', '203.0.113.0/24'],
    strategy: ['MOULT_STRATEGY', 'swap'],
    dataVolumeGiB: ['MOULT_DATA_VOLUME_GIB', '20'],
    imageId: ['MOULT_IMAGE_ID', 'ami-0123'],
    expires: ['MOULT_EXPIRES', '2026-01-31T12:00:00Z'],
    settings: ['MOULT_SETTINGS', '{"bakeMs": 20000}'],
  } as const;
  const merged = (where: 'flags' | 'environment', how: (value: string) => string): unknown => {
    const values = Object.entries(typed).map(([name, [variable, value]]) => [
      where === 'flags' ? name : variable,
      how(value),
    ]);
    const layers = { flags: {}, environment: {}, file: { name: 'moult.config.ts', values: {} } };
    const typedThere = Object.fromEntries(values) as Readonly<Record<string, string>>;
    return mergeConfig({ ...layers, [where]: typedThere });
  };
  const clean = merged('flags', (value) => value);
  expect(clean).toMatchObject({ kind: 'config' });
  expect(merged('flags', as)).toEqual(clean);
  expect(merged('environment', as)).toEqual(clean);
});

test.each([
  ['a key', 1, keyIn],
  ['a token', 16, (path: string) => asked(consulProbe, ['--token-file', path])],
  ['a password', 16, (path: string) => asked(etcdProbe, ['--user', 'root', '--password-file', path])],
  ['a report', 256, saidOfReport],
] as const)('%s may be %i MiB long, and one more byte is refused', async (_, mib, read) => {
  const path = await saved('a long file', Buffer.alloc(0));
  // The file is sparse, so it uses no disk space.
  await truncate(path, mib * 1024 * 1024 + 1);
  const said = await read(path).catch((error: unknown) => String(error));
  expect(JSON.stringify(said)).toMatch(new RegExp(`a long file:? is longer than ${mib} MiB`));
});

function selfSigned(): { readonly key: string; readonly cert: string } {
  const subject = ['-subj', '/CN=member', '-addext', 'subjectAltName=IP:127.0.0.1'];
  const made = [
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-keyout',
    '-',
    '-days',
    '2',
  ];
  const text = execFileSync('openssl', ['req', '-x509', ...made, ...subject], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const [key = '', cert = ''] = text.match(/-----BEGIN [^]+?-----END .+?-----\n/g) ?? [];
  return { key, cert };
}

/**
 * Connects to a fake etcd member with these TLS files in place of the standard ones, and returns the client certificate that it received;
 * undefined if the connection fails.
 */
async function clientSeen(files: Partial<Record<'ca' | 'cert' | 'key', string>>): Promise<unknown> {
  const clean = { ca: pem.cert, cert: pem.cert, key: pem.key };
  const path = async (part: keyof typeof clean): Promise<string> =>
    files[part] ?? (await saved(part, Buffer.from(clean[part])));
  const seen: string[] = [];
  const server = createTlsServer(
    { ...pem, ca: pem.cert, requestCert: true, rejectUnauthorized: true },
    ({ socket }, response) => {
      if (socket instanceof TLSSocket) seen.push(socket.getPeerCertificate().fingerprint256);
      response.writeHead(403).end();
    },
  );
  const options = [
    '--ca-file',
    await path('ca'),
    '--cert-file',
    await path('cert'),
    '--key-file',
    await path('key'),
  ];
  await probing(server, etcdProbe, { scheme: 'https', options });
  return seen[0];
}

async function keyIn(path: string): Promise<unknown> {
  const { kind, publicHalf } = await readKeyFile(path);
  return { kind, publicHalf };
}

/** Compares a report with itself, and returns the exit code and output. */
async function saidOfReport(path: string): Promise<{ readonly code: number; readonly said: string }> {
  const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const err = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const code = await moultProgram(['report', 'diff', path, report], {});
  const said = err.mock.calls.map(([line]) => String(line)).join('');
  out.mockRestore();
  err.mockRestore();
  return { code, said };
}

/** The token that the probe sends to a member. */
async function tokenSent(path: string): Promise<unknown> {
  const { requests } = await asked(consulProbe, ['--token-file', path]);
  return requests[0]?.headers['x-consul-token'];
}

/** The password that the probe sends to a member. */
async function passwordSent(path: string): Promise<unknown> {
  const { requests } = await asked(etcdProbe, ['--user', 'root', '--password-file', path]);
  return requests.find(({ body }) => body.includes('password'))?.body;
}

interface Asked {
  readonly said: string;
  readonly requests: readonly { readonly headers: IncomingHttpHeaders; readonly body: string }[];
}

/** Runs a probe against a member that refuses everything, and returns its output and requests. */
async function asked(probe: typeof consulProbe, options: readonly string[]): Promise<Asked> {
  const requests: Asked['requests'][number][] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      requests.push({ headers: request.headers, body });
      response.writeHead(403).end('Permission denied');
    });
  });
  return { said: await probing(server, probe, { scheme: 'http', options }), requests };
}

/** Runs a probe against this server, and returns its output. */
async function probing(
  server: Server,
  probe: typeof consulProbe,
  { scheme, options }: { readonly scheme: 'http' | 'https'; readonly options: readonly string[] },
): Promise<string> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  let said = '';
  const heard = { write: (line: string) => void (said += line), live: false };
  const around = { out: heard, err: heard, stop: new AbortController().signal, now: () => 0 };
  await probe(['check', '--address', `${scheme}://127.0.0.1:${String(port)}`, ...options], around);
  server.close();
  return said;
}
