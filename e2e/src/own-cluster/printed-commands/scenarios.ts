import { expect } from 'vitest';
import { installMongosh } from '../troubles.js';
import { etcdScenarios } from './etcd.js';
import { pasteOnNode, type Scenario, slowly } from './follow-advice.js';
import { postgresScenarios } from './postgres.js';

const inspect: Scenario = async (cluster) => {
  const { said, nodes } = await cluster.readStatus();
  const [, line = ''] = /^to connect: .+ then: (.+)$/m.exec(said) ?? [];
  expect(line, said).not.toBe('');
  await pasteOnNode(cluster, nodes[0]?.node ?? '', line);
};

/** Runs a `nodetool` command that takes a Cassandra node out of service, and follows the advice. */
function undoNodetool(command: string, message: RegExp): Scenario {
  return async (cluster) => {
    await cluster.lab.root('cassandra-2', `nodetool ${command}`);
    await cluster.follow((await cluster.awaitCause(['cassandra-2'], 'blocked', message)).next, 'ssh');
  };
}

const resizeOplog: Scenario = async (cluster) => {
  await installMongosh(cluster.team);
  await using opened = await cluster.lab.openForObservation();
  const read = async () => (await opened.observationPorts.driver.look(opened.reach.nodes)).catchUp;
  const before = await read();
  const [, call = ''] = /run "(db\..+)"/.exec(before?.remedy ?? '') ?? [];
  for (const variable of ['MONGODB_URI_1', 'MONGODB_URI_2', 'MONGODB_URI_3']) {
    const script = `db = connect(process.env.${variable}); ${call.replace('MEGABYTES', '100000')}`;
    await cluster.paste(`connect dev -- mongosh --nodb --eval '${script}'`);
  }
  await expect
    .poll(async () => (await read())?.windowMs, slowly)
    .toBeGreaterThan(10 * (before?.windowMs ?? 0));
};

const scenarios: Readonly<Record<string, Readonly<Record<string, Scenario>>>> = {
  cassandra: {
    'enable gossip': undoNodetool('disablegossip', /gossip is disabled/),
    'open the client port': undoNodetool('disablebinary', /client port was closed/),
  },
  etcd: etcdScenarios,
  mongodb: { 'enlarge the oplog': resizeOplog },
  postgres: postgresScenarios,
};

/** A service's scenarios by purpose, in order. */
export function listPrintedCommands(service: string): readonly (readonly [string, Scenario])[] {
  return Object.entries({ 'inspect the cluster': inspect, ...scenarios[service] });
}
