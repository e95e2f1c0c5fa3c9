import { randomUUID } from 'node:crypto';
import { expectReason } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { DescribedCluster, locateShipped } from './described-cluster.js';
import { issueKafkaLogin, toClientProperties } from './kafka-access.js';
import { type RefusingProxy, startRefusingProxy } from './refusing-proxy.js';

const timeout = 1_200_000;
const [before, after] = ['3.9.1', '4.1.0'];

let team: TeamFolder;
let cluster: DescribedCluster;
let proxy: RefusingProxy;

beforeAll(async () => {
  proxy = await startRefusingProxy();
  team = await TeamFolder.installPacked();
  cluster = await DescribedCluster.define(team, {
    name: 'kafka',
    path: locateShipped('kafka'),
    version: before,
  });
  team.variables = { ...team.variables, ...proxy.variables };
  return () => cluster[Symbol.asyncDispose]();
}, timeout);
afterAll(async () => {
  proxy.close();
  await team[Symbol.asyncDispose]();
});

/** Issues a login for the topics and groups that begin with `shop.`, and returns the client properties with it. */
async function issueAccess(): Promise<string> {
  return toClientProperties(await issueKafkaLogin(team, 'shop'));
}

/** Runs a tool on the first node's instance. `words` end with its option for the client properties. Returns the output and the exit code. */
function runTool(words: string, properties: string, port = 9092): Promise<string> {
  const [tool = '', ...rest] = words.split(' ');
  return cluster.lab.root(
    'kafka-1',
    `cat >/root/client.properties <<'END'\n${properties}\nEND
seq 100 | timeout 25 kafka-tool ${tool} --bootstrap-server "$(cat /run/moult/service-address):${String(port)}" \
  ${rest.join(' ')} /root/client.properties >/root/output 2>&1 && code=0 || code=$?
tail -n 200 /root/output; echo "exit $code"`,
  );
}

function administer(words: string): Promise<string> {
  return cluster.lab.root('kafka-1', `runuser -u kafka -- /usr/local/bin/kafka-admin ${words}`);
}

/** The directory ID of each voter, by its node ID. */
async function readVoters(): Promise<Record<string, string>> {
  const quorum = await administer('MetadataQuorumCommand describe --replication');
  const rows = [...quorum.matchAll(/^(\d+)\s+(\S+).*(?:Leader|Follower)/gm)];
  return Object.fromEntries(rows.map(([, id = '', directory = '']) => [id, directory]));
}

async function expectAllRecords(): Promise<void> {
  const consume = `ConsoleConsumer --group shop.${randomUUID()} --topic shop.orders --from-beginning --max-messages 100 --consumer.config`;
  const output = await runTool(consume, await issueAccess());
  expect(new Set(output.match(/^\d+$/gm)).size, output).toBe(100);
  expect(await administer('TopicCommand --describe --topic shop.orders')).toMatch(/Isr: \d,\d,\d\s/);
  expect(await team.moult('status dev')).not.toContain('next:');
}

// These tests depend on each other, and run in order.
test(
  'a created cluster accepts the issued login, and keeps three copies of its records',
  { timeout },
  async () => {
    await cluster.build();
    expect(await team.moult('apply dev --yes')).not.toContain('unencrypted');
    const login = await issueAccess();
    expect(await runTool('TopicCommand --create --topic shop.orders --command-config', login)).toContain(
      'exit 0',
    );
    expect(await runTool('ConsoleProducer --topic shop.orders --producer.config', login)).toContain('exit 0');
    expect(await administer('TopicCommand --describe --topic shop.orders')).toContain(
      'min.insync.replicas=2',
    );
    const brokers = await administer('BrokerApiVersionsCommand');
    expect(new Set(brokers.match(/rack: [a-z]+-[a-z]+-\d[a-z]/g)).size, brokers).toBe(3);
    await expectAllRecords();
  },
);

test(
  'a created cluster refuses anonymous and plaintext clients, and a wrong password',
  { timeout },
  async () => {
    const login = await issueAccess();
    const list = (properties: string, port?: number) =>
      runTool('TopicCommand --list --command-config', properties, port);
    const useProtocol = (protocol: string) => `${login}security.protocol=${protocol}`;
    const [accepted, wrongPassword, withoutCertificate, ...others] = [
      await list(login),
      await list(login.replace('password="', 'password="x')),
      await list(useProtocol('SSL'), 9094),
      await list(useProtocol('SSL')),
      await list(useProtocol('PLAINTEXT')),
      await list(useProtocol('SASL_PLAINTEXT')),
    ];
    expect(accepted).toMatch(/^shop\.orders$/m);
    expect(wrongPassword).toContain('SaslAuthenticationException');
    expect(withoutCertificate).toContain('SslAuthenticationException');
    for (const output of others) expect(output).toMatch(/TimeoutException[^]*exit 1$/m);
  },
);

test('a created cluster gives applications no permission on the cluster', { timeout }, async () => {
  const grant =
    'AclCommand --add --allow-principal User:app --operation ClusterAction --cluster --command-config';
  expect(await runTool(grant, await issueAccess())).toContain('ClusterAuthorizationException');
});

test(
  "a created cluster keeps applications from Moult's topic and from topic settings",
  { timeout },
  async () => {
    const login = await issueAccess();
    const lower =
      'ConfigCommand --alter --topic shop.orders --add-config min.insync.replicas=1 --command-config';
    expect(await runTool(lower, login)).toContain('TopicAuthorizationException');
    expect(await runTool('TopicCommand --delete --topic moult --command-config', login)).toMatch(/exit 1$/m);
    expect(await administer('TopicCommand --list')).toMatch(/^moult$/m);
  },
);

test("a created cluster keeps Kafka's user from the node's role", { timeout }, async () => {
  await cluster.expectRoleDenied();
});

/** Creates a topic whose only replica is on this broker. */
async function createSoloTopic(name: string, broker: number): Promise<void> {
  await administer(
    `TopicCommand --create --topic ${name} --replica-assignment ${String(broker)} --config min.insync.replicas=1`,
  );
}

test(
  'a rebuild is refused if it destroys the only replica of a topic, until that loss is accepted',
  { timeout },
  async () => {
    await createSoloTopic('Solo', 2);
    const instance = await cluster.lab.instanceOf('kafka-2');
    const expectRefusal = async () => {
      const said = await team.moult('replace dev kafka-2 --rebuild --yes', 4);
      expectReason({ said }, 'state-at-risk');
      expect(said).toContain('--accept-loss Solo');
    };
    await expectRefusal();
    expect(await administer('TopicCommand --describe --topic Solo')).toContain('Leader: 2');
    await cluster.lab.root('kafka-2', 'systemctl stop kafka');
    await expectRefusal();
    expect(await cluster.lab.instanceOf('kafka-2')).toBe(instance);

    await team.moult('replace dev kafka-2 --rebuild --yes --accept-loss Solo');
    expect(await team.moult('journal dev --json')).toContain('The loss of Solo is accepted');
    await administer('TopicCommand --delete --topic Solo');
  },
);

test('a rebuild passes if every topic has another replica', { timeout }, async () => {
  const voters = await readVoters();
  await team.moult('replace dev kafka-3 --rebuild --yes');
  expect((await readVoters())['3']).not.toBe(voters['3']);
  await expectAllRecords();
});

test(
  'a created cluster recovers from a deleted volume, whose node becomes a new voter',
  { timeout },
  async () => {
    const voters = await readVoters();
    await createSoloTopic('gone', 3);
    await cluster.deleteVolume('kafka-3');
    expect(await team.moult('replace dev kafka-3 --yes')).toContain('the only copy of the topic gone');
    await administer('TopicCommand --delete --topic gone');
    expect(await readVoters()).toEqual({
      ...voters,
      3: expect.not.stringContaining(voters['3'] ?? '') as unknown,
    });
    await expectAllRecords();
  },
);

test(
  "a rollback is refused before it stops a broker once Kafka's own tool has raised the features",
  { timeout },
  async () => {
    await team.edit(before, after);
    await cluster.build();
    await team.moult('apply dev --yes');
    const instances = await cluster.lab.instances();
    for (const levels of ['--feature group.version=1', '--release-version 4.0']) {
      await administer(`FeatureCommand upgrade ${levels}`);
      expectReason({ said: await team.moult('rollback dev --yes', 4) }, 'no-way-back');
    }
    expect(await cluster.lab.instances()).toEqual(instances);
    await expectAllRecords();
  },
);

test('an upgraded cluster is finalized, and keeps its minimum of in-sync replicas', { timeout }, async () => {
  await administer(
    'ConfigCommand --alter --entity-type brokers --entity-name 1 --add-config min.insync.replicas=3',
  );
  const refusal = await team.moult('finalize dev --yes', 4);
  const [, line = ''] = /First run on a broker: (.+=3)/.exec(refusal) ?? [];
  expect(line, refusal).not.toBe('');
  await team.moult(`ssh dev kafka-2 -- ${line}`);
  await team.moult('finalize dev --yes');
  expect(await administer('FeatureCommand describe')).toMatch(
    /metadata\.version.*FinalizedVersionLevel: 4\.1/,
  );
  expect(await administer('TopicCommand --describe --topic shop.orders')).toContain('min.insync.replicas=3');
  await administer(
    'ConfigCommand --alter --entity-type brokers --entity-default --add-config min.insync.replicas=2',
  );
  expectReason({ said: await team.moult('rollback dev', 4) }, 'no-way-back');
  await expectAllRecords();
});
