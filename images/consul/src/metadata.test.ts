// @module-tag programs
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { metadataService, type Answer } from './testing/metadata-service.js';

const tag = (name: string): string => `meta-data/tags/instance/${name}`;
const testbed = { 'meta-data/instance-id': [[200, 'i-1'] as const] };

/** Runs `x=$(setting initialise)` against these metadata responses, and returns the value and the exit code. */
async function setting(answers: Readonly<Record<string, readonly Answer[]>>) {
  await using service = await metadataService(answers);
  const end = await service.shell('set -eu; value=$(setting initialise); echo "value=$value"');
  return { ...end, asked: service.asked };
}

test('a setting is the tag, else the last line of the user data that names it, else empty', async () => {
  const data = '#!/bin/sh\n# moult initialise=vol-1\n# moult initialise=vol-2\n';
  expect((await setting({ [tag('moult:initialise')]: [[200, 'vol-0']] })).stdout).toBe('value=vol-0\n');
  expect((await setting({ 'user-data': [[200, data]] })).stdout).toBe('value=vol-2\n');
  expect((await setting({ [tag('moult:initialise')]: [[200, '']], 'user-data': [[200, data]] })).stdout).toBe(
    'value=\n',
  );
  expect((await setting({})).stdout).toBe('value=\n');
});

// Safety rule: a failed metadata request must not be read as "this setting is absent". A server that assumed so would start without
// encryption.
test.each<[string, Answer]>([
  ['an error', [500]],
  ['throttling', [503]],
  ['a token that is refused', [401]],
  ['a truncated response', 'cut'],
  ['a connection closed without a response', 'hang up'],
])('%s is retried, for the tag and for the user data', async (_, answer) => {
  const tags = await setting({ [tag('moult:initialise')]: [answer, answer, [200, 'vol-0']] });
  expect(tags).toMatchObject({ code: 0, stdout: 'value=vol-0\n' });
  const userData = await setting({ 'user-data': [answer, [200, '# moult initialise=vol-2\n']] });
  expect(userData).toMatchObject({ code: 0, stdout: 'value=vol-2\n' });
  expect(userData.asked.filter((one) => one === 'token').length).toBeGreaterThan(1);
});

test('the script fails after ten attempts to read a setting from the metadata service', async () => {
  for (const [path, answer] of [
    [tag('moult:initialise'), [503]],
    ['user-data', 'hang up'],
  ] as const) {
    const end = await setting({ [path]: [answer] });
    expect(end).toMatchObject({ code: 1, stdout: '' });
    expect(end.stderr).toMatch(
      /the metadata service does not say what is at \S+: its last answer was (503|000)/,
    );
    expect(end.asked.filter((one) => one === path)).toHaveLength(10);
  }
});

test('the script fails if it cannot read which secrets are configured', async () => {
  const none = await metadataService(testbed);
  expect(await none.shell('service_secrets ./nowhere')).toMatchObject({ code: 0 });
  await none[Symbol.asyncDispose]();
  await using silent = await metadataService({ ...testbed, [tag('moult:secrets')]: [[503]] });
  expect(await silent.shell('service_secrets ./nowhere')).toMatchObject({ code: 1 });
});

test('a node whose type cannot be read starts as neither server nor client', async () => {
  await using silent = await metadataService({ ...testbed, [tag('consul-type')]: ['hang up'] });
  expect(await silent.shell('type=$(consul_type) || exit 7; echo "type=$type"')).toMatchObject({
    code: 7,
    stdout: '',
  });
  // The script must fail if the metadata service does not respond. If it took the node for a client agent, Consul would start without its
  // data volume.
  expect(await silent.shell('bash ./await-ground')).toMatchObject({ code: 1, stdout: '' });
  await using client = await metadataService({ ...testbed, [tag('consul-type')]: [[200, 'client']] });
  expect((await client.shell('bash ./await-ground')).stdout).toBe(
    'started start --no-block consul.service\n',
  );
});

test('the documented user data configures a client agent without any tag', async () => {
  const guide = new URL('../../../docs/reference/consul.md', import.meta.url);
  const [, written = ''] = /user_data += <<-END\n(.*?)\n +END\n/s.exec(await readFile(guide, 'utf8')) ?? [];
  // Substitute the Terraform expressions in the documented user data, as Terraform would.
  const filledIn = written
    .replaceAll(/^ +/gm, '')
    .replace('${var.environment}', 'prod')
    .replace(/\$\{data\..*\}/, '10.0.1.16');
  const data = `${filledIn}\n`;
  await using client = await metadataService({ ...testbed, 'user-data': [[200, data]] });
  const names =
    'for name in environment cluster node peers secrets; do printf "%s;" "$(required "$name")"; done';
  expect((await client.shell(names)).stdout).toBe('prod;consul;shop-1;10.0.1.16;gossip-key;');
  expect((await client.shell('bash ./await-ground')).stdout).toBe(
    'started start --no-block consul.service\n',
  );
});

test('prefetched tags are read in one batch, and only failed ones are requested again', async () => {
  await using service = await metadataService({
    ...testbed,
    [tag('moult:node')]: [[200, 'consul-1']],
    [tag('moult:volume')]: [[503], [200, 'vol-1']],
  });
  const { stdout } = await service.shell(`set -eu
await_imds moult:node moult:volume moult:peers
for name in node volume peers node; do printf '%s;' "$(setting "$name")"; done`);
  expect(stdout).toBe('consul-1;vol-1;;consul-1;');
  const times = (path: string): number => service.asked.filter((one) => one === path).length;
  expect(['node', 'volume', 'peers'].map((name) => times(tag(`moult:${name}`)))).toEqual([1, 2, 1]);
});

test('a truncated batch of tags is discarded entirely', async () => {
  await using service = await metadataService({
    ...testbed,
    [tag('moult:node')]: ['cut', [200, 'consul-1']],
  });
  expect((await service.shell('await_imds moult:node; setting node')).stdout).toBe('consul-1');
});

test('an IMDS token that the script has fetched is reused for later requests', async () => {
  await using service = await metadataService(testbed);
  const { code } = await service.shell(
    'set -eu; await_imds; imds_login; for name in a b c; do x=$(setting "$name"); done',
  );
  expect(code).toBe(0);
  expect(service.asked.filter((one) => one === 'token')).toHaveLength(2);
});
