// @module-tag programs
import { execFileSync } from 'node:child_process';
import { createHmac, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const folderOfGuest = join(import.meta.dirname, '../../guest/node/files/lib');

const shell = (script: string, ...args: string[]): string =>
  execFileSync(
    'sh',
    ['-c', `. ${folderOfGuest}/sigv4.sh; . ${folderOfGuest}/signing.sh; ${script}`, 'sh', ...args],
    { encoding: 'utf8' },
  );

test('the shell HMAC is correct for any key bytes', () => {
  for (const length of [1, 20, 32, 44, 64]) {
    const key = Buffer.concat([randomBytes(length - 1), Buffer.from([0])]);
    const expected = createHmac('sha256', key).update('a message with % and \\ in it').digest('hex');
    expect(shell('hmac "$1" "$2"', key.toString('hex'), 'a message with % and \\ in it')).toBe(expected);
  }
});

test('the signing key is the one of the example in the AWS documentation', () => {
  // The secret, date, region and service come from AWS's published example:
  // https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-examples.html
  const secret = 'wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY';
  const parts = ['20150830', 'us-east-1', 'iam', 'aws4_request'];
  const script = `key=$(printf 'AWS4%s' "$1" | to_hex); shift; for part in "$@"; do key=$(hmac "$key" "$part"); done; printf %s "$key"`;
  expect(shell(script, secret, ...parts)).toBe(
    'c4afb1cc5771d871763a393e44b703571b55cc28424d1a5e86da6ed3c154a4b9',
  );
});

/** The endpoint that an instance with this /etc/environment would call, or the error message if it refuses the endpoint. */
function endpoint(environment: string, service = 'ssm', domain = 'amazonaws.com'): string {
  const folder = mkdtempSync(join(tmpdir(), 'environment-'));
  try {
    const file = join(folder, 'environment');
    writeFileSync(file, environment);
    const imds = `imds() { [ "$1" = meta-data/services/domain ] && echo "$domain"; }`;
    const script = `say() { echo "refused: $*"; }; ${imds}; environment_file=$1; domain=$3; endpoint_of "$2" eu-south-1 || :`;
    return shell(script, file, service, domain);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test('the regional AWS endpoint is the default', () => {
  expect(endpoint('')).toBe('https://ssm.eu-south-1.amazonaws.com');
  expect(endpoint('LANG=C\n#AWS_ENDPOINT_URL=http://10.0.0.9:1\n', 'ec2')).toBe(
    'https://ec2.eu-south-1.amazonaws.com',
  );
});

test.each(['amazonaws.com.cn', 'amazonaws.eu'])(
  'the endpoint has the domain of its partition: %s',
  (domain) => {
    expect(endpoint('', 'ssm', domain)).toBe(`https://ssm.eu-south-1.${domain}`);
  },
);

test('an endpoint override is resolved as in the SDKs: the service-specific one first, and the last line wins', () => {
  const all = 'AWS_ENDPOINT_URL=http://10.0.0.1:1\nAWS_ENDPOINT_URL="http://10.77.0.1:4566/"\n';
  expect(endpoint(all)).toBe('http://10.77.0.1:4566');
  const own = `${all}export AWS_ENDPOINT_URL_SSM=https://vpce-1.ssm.eu-south-1.vpce.amazonaws.com\n`;
  expect(endpoint(own)).toBe('https://vpce-1.ssm.eu-south-1.vpce.amazonaws.com');
  expect(endpoint(own, 'ec2')).toBe('http://10.77.0.1:4566');
});

test('an endpoint that is not a plain URL is refused and not executed', () => {
  for (const url of ['$(reboot)', 'http://a b', 'http://a/x?y=1', 'ftp://a', 'http://']) {
    expect(endpoint(`AWS_ENDPOINT_URL=${url}\n`)).toMatch(/^refused: .*AWS_ENDPOINT_URL=/);
  }
});
