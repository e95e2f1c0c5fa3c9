// @module-tag programs
import { execFile } from 'node:child_process';
import { createHash, createHmac, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, test } from 'vitest';

const library = join(import.meta.dirname, '../node/files/lib');
const secret = 'wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY';
/** The length of a real IAM role's session token. */
const token = randomBytes(900).toString('base64');

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'signature-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const hash = (data: string): string => createHash('sha256').update(data).digest('hex');
const hmac = (key: string | Buffer, data: string): Buffer => createHmac('sha256', key).update(data).digest();

/**
 * The signature that AWS computes for a request from its signed headers
 * (https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html).
 */
function signatureOf(
  { method = '', headers }: IncomingMessage,
  {
    body,
    names,
    service,
  }: { readonly body: string; readonly names: readonly string[]; readonly service: string },
): string {
  const signed = names.map((name) => `${name}:${String(headers[name])}\n`).join('');
  const request = [method, '/', '', signed, names.join(';'), hash(body)].join('\n');
  const time = String(headers['x-amz-date']);
  const scope = [time.slice(0, 8), 'eu-south-1', service, 'aws4_request'];
  const key = scope.reduce<string | Buffer>((last, part) => hmac(last, part), `AWS4${secret}`);
  return hmac(key, ['AWS4-HMAC-SHA256', time, scope.join('/'), hash(request)].join('\n')).toString('hex');
}

const ways = { curl: '', 'shell, for Debian 11': `. ${library}/signing.sh;` };

/** The requests that nodes send: one to SSM, and one to EC2, which has no X-Amz-Target header. */
const calls = [
  ['ssm', 'application/x-amz-json-1.1', 'AmazonSSM.GetParameters', '{"Names":["/moult/a \\ b"]}'],
  [
    'ec2',
    'application/x-www-form-urlencoded; charset=utf-8',
    '',
    'Action=DescribeInstances&Filter.1.Name=a%3Ab',
  ],
] as const;

test.each(
  Object.entries(ways).flatMap(([by, signing]) =>
    calls.map((call) => ({ by, signing, service: call[0], call })),
  ),
)('AWS accepts a call of $service that is signed by $by', async ({ signing, service, call }) => {
  const [, type, target, sent] = call;
  const seen: { readonly request: IncomingMessage; readonly body: string }[] = [];
  await using server = createServer((request, response) => {
    void text(request).then((body) => {
      seen.push({ request, body });
      response.end('the answer');
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  writeFileSync(join(folder, 'environment'), `AWS_ENDPOINT_URL=http://127.0.0.1:${String(port)}\n`);
  const credentials = JSON.stringify({ AccessKeyId: 'AKIDEXAMPLE', SecretAccessKey: secret, Token: token });
  const script = `say() { echo "$*" >&2; }
imds() { case $1 in *region) echo eu-south-1 ;; *credentials/) echo node ;; *) echo '${credentials}' ;; esac; }
. ${library}/sigv4.sh; ${signing} environment_file=${folder}/environment aws_patience=0
aws_call "$@"`;
  const { stdout } = await promisify(execFile)('sh', ['-c', script, 'sh', ...call]);
  expect(stdout).toBe('the answer');
  const [{ request, body } = { request: undefined, body: '' }] = seen;
  expect([request?.headers['content-type'], body]).toEqual([type, sent]);
  expect(request?.headers['x-amz-security-token']).toBe(token);
  const [, names = '', signature] =
    /SignedHeaders=([^,]+), Signature=(\w+)$/.exec(request?.headers.authorization ?? '') ?? [];
  // AWS requires these headers to be signed, including every one that begins with x-amz-.
  const wanted = 'content-type;host;x-amz-date;x-amz-security-token';
  expect(names).toBe(target === '' ? wanted : `${wanted};x-amz-target`);
  expect(request && signatureOf(request, { body, names: names.split(';'), service })).toBe(signature);
});
