// @module-tag programs
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const library = join(import.meta.dirname, '../node/files/lib/sigv4.sh');
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'aws-call-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Stubs for the instance metadata and the role's credentials. Each line of the file `amiss` is a fault that lasts for one retry. */
const metadata = `say() { echo "$*" >&2; }
imds() { case $(head -n 1 "$folder/amiss"):$1 in
silent:* | no-role:*credentials/ | no-credentials:*credentials/node | no-domain:*domain) return 22 ;;
*region) echo eu-south-1 ;;
*domain) echo amazonaws.com ;;
*credentials/) echo node ;;
refused:*) echo '{"Code":"AssumeRoleUnauthorizedAccess","Message":"EC2 cannot assume the role node."}' ;;
*) echo '{"Code":"Success","AccessKeyId":"AKIA","SecretAccessKey":"s","Token":"t"}' ;;
esac; }
`;

/** Calls a fake AWS that gives these responses in order and repeats the last. Returns the outcome and the number of requests. */
function called(answers: readonly string[], polling = 75, amiss: readonly string[] = []) {
  writeFileSync(join(folder, 'amiss'), amiss.map((one) => `${one}\n`).join(''));
  writeFileSync(join(folder, 'answers'), answers.map((one) => `${one}\n`).join(''));
  const programs = {
    // A fake curl that prints the body and the HTTP status. A refused connection has no status.
    curl: `cat >/dev/null; echo x >>${folder}/asked
line=$(head -n 1 ${folder}/answers)
[ "$(wc -l <${folder}/answers)" -eq 1 ] || sed -i 1d ${folder}/answers
[ "$line" != silence ] || exit 7
printf '%s\\n%s' "\${line#* }" "\${line%% *}"`,
    sleep: `echo "$1" >>${folder}/slept; sed -i 1d ${folder}/amiss`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const call = `${metadata}. ${library}; aws_patience=${String(polling)}; aws_call ssm application/x-amz-json-1.1 AmazonSSM.GetParameters '{}'`;
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}`, folder };
  const { status, stdout, stderr } = spawnSync('sh', ['-c', call], { encoding: 'utf8', env });
  const lines = (name: string): string[] =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8').trim().split('\n') : [];
  return {
    status,
    stdout,
    last: stderr.trim().split('\n').at(-1),
    asked: lines('asked').length,
    slept: lines('slept'),
  };
}

const throttled = '400 {"__type":"ThrottlingException","message":"Rate exceeded"}';
const denied = '400 {"__type":"com.amazonaws.ssm#AccessDeniedException","Message":"no policy allows it"}';

// Safety rule: without retries, brief throttling of the account would fail a new instance's boot test.
test.each([
  ['the account is throttled', throttled],
  ['the role’s policy has not propagated yet', denied],
  ['SSM fails', '500 {"__type":"InternalServerError"}'],
  [
    'EC2 throttles the call',
    '503 <Response><Errors><Error><Code>RequestLimitExceeded</Code></Error></Errors></Response>',
  ],
  ['the endpoint does not respond', 'silence'],
])('a call is retried with backoff when %s', (_why, answer) => {
  expect(called([answer, answer, answer, '200 {"Parameters":[]}'])).toMatchObject({
    status: 0,
    stdout: '{"Parameters":[]}',
    slept: ['1', '2', '4'],
  });
});

test('a call fails after about a minute with the last error from AWS', () => {
  const { status, stdout, last, slept } = called([denied]);
  expect([status, stdout, last]).toEqual([1, '', 'ssm answers 400 AccessDeniedException to a signed call']);
  const waited = slept.reduce((sum, one) => sum + Number(one), 0);
  expect(waited).toBeGreaterThanOrEqual(60);
  expect(waited).toBeLessThan(120);
});

test('a permanent error fails at once, and so does a call without time to retry', () => {
  const wrong = '400 {"__type":"ValidationException"}';
  expect(called([wrong])).toMatchObject({ status: 1, asked: 1, slept: [] });
  rmSync(join(folder, 'asked'));
  expect(called([throttled], 0)).toMatchObject({ status: 1, asked: 1, slept: [] });
});

// Safety rule: without retries, a newly created IAM role would fail a new instance's boot test.
test.each([
  ['the metadata service is unreachable', 'silent', 'does not answer'],
  ['the metadata names no role yet', 'no-role', 'names no role'],
  ['the metadata has no credentials yet', 'no-credentials', 'has no credentials of the role node'],
  ['EC2 may not assume the role yet', 'refused', 'says AssumeRoleUnauthorizedAccess instead of credentials'],
  ['the metadata has no domain yet', 'no-domain', 'does not answer'],
])('a call is retried when %s, and the final error gives the reason', (_why, amiss, reason) => {
  const answer = '200 {"Parameters":[]}';
  expect(called([answer], 75, [amiss, amiss])).toMatchObject({ status: 0, asked: 1, slept: ['1', '2'] });
  rmSync(join(folder, 'slept'));
  rmSync(join(folder, 'asked'));
  const { status, asked, last } = called([answer], 75, Array<string>(30).fill(amiss));
  expect([status, asked]).toEqual([1, 0]);
  expect(last).toMatch(/^ssm cannot be asked: the instance metadata /);
  expect(last).toContain(reason);
});
