// @module-tag programs
import * as operator from '@moult/operator/internal';
import * as commands from '@moult/operator/internal/cluster';
import { afterEach, expect, test, vi } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { commandResultSchema } from './command-events.js';
import { moultProgram } from './moult-program.js';

afterEach(() => void vi.restoreAllMocks());

const define = (name: string, service: string) =>
  operator.checkDefinition({ name, service: { name: service, version: '1.0.0' }, environments: { dev: {} } });
const [locks, events, config] = [
  define('locks', 'zookeeper'),
  define('events', 'kafka'),
  define('config', 'etcd'),
];
const healthy = { node: 'locks-1', instance: 'i-1', version: '1.0.0', isHealthy: true };

/** Runs `service check` in a project whose `status` finds these nodes. Returns its result, and the commands that it ran by cluster. */
async function check(line: string, clusters = [locks, config], nodes: readonly object[] = [healthy]) {
  const ran: string[] = [];
  vi.spyOn(operator, 'loadClusters').mockResolvedValue(clusters);
  vi.spyOn(commands, 'execute').mockImplementation(async (command, _, { locate }) => {
    ran.push(`${command.name} ${String((await locate(command, [])).definition?.definition.name)}`);
    return { result: { nodes } } as never;
  });
  const { stdout } = await captureOutput(() =>
    moultProgram(['service', 'check', '--json', ...line.split(' ')], {}),
  );
  return { ...commandResultSchema.parse(JSON.parse(stdout)), ran };
}

test.each([
  ['dev', [locks, config]],
  ['zookeeper dev', [locks, events]],
  ['dev --cluster locks', [locks, events]],
])('service check %s runs status on the described cluster', async (line, clusters) => {
  expect(await check(line, clusters)).toMatchObject({
    exitCode: 0,
    data: { service: 'zookeeper', nodes: [healthy] },
    ran: ['status locks'],
  });
});

test.each([
  ['dev', [locks, events], 'add --cluster'],
  ['zookeeper prod', [locks], 'no environment prod'],
  ['kafka dev', [locks], 'a cluster of kafka'],
  ['zookeper', [locks], 'Did you mean zookeeper?'],
])('service check %s is refused', async (line, clusters, text) => {
  const message = expect.stringContaining(text) as unknown;
  expect(await check(line, clusters)).toMatchObject({ exitCode: 1, message, ran: [] });
});

test.each([
  ['member-unhealthy', [healthy, { ...healthy, isHealthy: false }]],
  ['no-cluster', []],
])('an environment does not pass with the reason %s', async (reason, nodes) => {
  expect(await check('dev', [locks], nodes)).toMatchObject({ exitCode: 4, reasons: [reason] });
});
