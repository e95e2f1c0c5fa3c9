// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterConnection } from '@moult/service';
import { expect, onTestFinished, test } from 'vitest';
import { environmentFile } from '../create/node-files.js';
import { loadDescription } from '../format/load.js';
import { describedService } from '../service.js';

/** The states of a shipped service's protections, if its client prints this and exits with this code. */
async function check(name: string, output: string, code = 0): Promise<readonly string[]> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-protections-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const client = `#!/bin/sh\ncat <<'END'\n${output}\nEND\nexit ${String(code)}\n`;
  await writeFile(join(folder, 'run-as'), client, { mode: 0o755 });
  const variables = ['SERVICE', 'CONFIG', 'SECRETS', 'ADDRESS'].map((one) => `MOULT_${one}=value\n`);
  await writeFile(join(folder, 'environment'), variables.join(''));
  const run: ClusterConnection['run'] = (_, { text, arguments: words = [] }) => {
    const input = text
      .replaceAll(environmentFile, join(folder, 'environment'))
      .replaceAll('/usr/lib/moult', folder);
    const { status, stdout, stderr } = spawnSync('sh', ['-s', '--', ...words], { input, encoding: 'utf8' });
    return Promise.resolve({ code: status ?? 1, stdout, stderr });
  };
  const path = join(import.meta.dirname, `../../descriptions/${name}.moult.yaml`);
  const { provisioning } = describedService(await loadDescription({ name, path }));
  return Promise.all(
    (provisioning?.dataProtections ?? []).map((one) => one.check({ run } as ClusterConnection, 'node-1')),
  );
}

const acl = (operation: string, type: string): string =>
  `\t(principal=User:app, host=*, operation=${operation}, permissionType=${type})`;

const shared = acl('ALL', 'ALLOW');

test.each([
  ['an older cluster', shared, 0, ['missing', 'missing']],
  ['an upgraded cluster', `${shared}\n${acl('ALL', 'DENY')}`, 0, ['present', 'missing']],
  ['a cluster without the shared login', acl('ALL', 'DENY'), 0, ['present', 'present']],
  [
    'a protected cluster',
    `${shared}\n${acl('ALL', 'DENY')}\n${acl('ALTER_CONFIGS', 'DENY')}`,
    0,
    ['present', 'present'],
  ],
  ['a cluster that allows settings on purpose', acl('ALTER_CONFIGS', 'ALLOW'), 0, ['missing', 'present']],
  ['a cluster that times out', 'Error while executing ACL command', 1, ['unknown', 'unknown']],
])("Kafka's protections are judged by the ACLs of %s", async (_, output, code, states) => {
  expect(await check('kafka', output, code)).toEqual(states);
});

test.each([
  ["'world,'anyone\n: cdrwa", 0, 'missing'],
  ['Node does not exist: /moult', 1, 'missing'],
  ["'sasl,'admin\n: cdrwa\n'world,'anyone\n: r", 0, 'present'],
  ['KeeperErrorCode = ConnectionLoss for /moult', 1, 'unknown'],
])("ZooKeeper's marker is judged by the answer %j", async (output, code, state) => {
  expect(await check('zookeeper', output, code)).toEqual([state]);
});
