// @module-tag programs
import { expect, test } from 'vitest';
import { probeAwsCli, probeBoto3 } from './outside-clients.js';
import { createFakePath } from './test-support/fake-path.js';
import { machine } from './test-support/machine.js';

test('installed clients are listed with their paths', async () => {
  await using bin = await createFakePath({ aws: '', python3: 'echo /lib/boto3/__init__.py' });
  const here = machine({ env: { PATH: bin.path } });
  expect(await probeAwsCli(here)).toEqual({ kind: 'found', name: 'AWS CLI', detail: `${bin.path}/aws` });
  expect(await probeBoto3(here)).toEqual({ kind: 'found', name: 'boto3', detail: '/lib/boto3/__init__.py' });
});

test.each([
  ['no python3', {}],
  ['a python3 without the module', { python3: 'exit 1' }],
])('missing clients are reported but neither required nor installed: %s', async (_, commands) => {
  await using bin = await createFakePath(commands);
  // The fake host is root on Debian, so installing the clients would be possible.
  const here = machine({ env: { PATH: bin.path }, offline: false });
  for (const probe of [await probeAwsCli(here), await probeBoto3(here)]) {
    if (probe.kind !== 'optional') throw new Error(`it is ${probe.kind}`);
    expect(probe.without).toMatch(/^the local cloud is not tested .* To get it: pip install /);
  }
});
