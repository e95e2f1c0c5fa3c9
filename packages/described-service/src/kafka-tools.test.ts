// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { loadDescription } from './format/load.js';

const path = join(import.meta.dirname, '../descriptions/kafka.moult.yaml');
const { create } = (await loadDescription({ name: 'kafka', path })).description;

/** Some paths in the jars of Kafka 3.9.1. */
const toolClasses = [
  'ClusterTool',
  'LeaderElectionCommand',
  'ProducerPerformance',
  'TopicCommand$TopicService',
  'TopicCommand',
  'consumer/ConsoleConsumer',
  'consumer/group/ConsumerGroupCommand',
].map((name) => `org/apache/kafka/tools/${name}.class`);
const serverClasses = ['admin/AclCommand', 'tools/ClusterTool', 'tools/DumpLogSegments'].map(
  (name) => `kafka/${name}.class`,
);

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-kafka-'));
  const files = {
    ...create?.files,
    start: `#!/bin/sh\n${create?.start ?? ''}`,
    java: '#!/bin/sh\necho "$*"\n',
    'client.properties': 'bootstrap.servers=SERVER\n',
  };
  for (const [name, text] of Object.entries(files)) {
    const local = text.replaceAll(/\/opt\/kafka\/libs|\/etc\/kafka/g, folder);
    await writeFile(join(folder, name), local, { mode: 0o755 });
  }
  return () => rm(folder, { recursive: true });
});

async function installRelease(version: string): Promise<void> {
  await writeFile(join(folder, `kafka-tools-${version}.jar`), toolClasses.join('\0'));
  await writeFile(join(folder, `kafka_2.13-${version}.jar`), serverClasses.join('\0'));
}

function run(program: string, words: readonly string[] = []) {
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}`, MOULT_CONFIG: folder };
  return spawnSync(join(folder, program), words, { env, encoding: 'utf8' });
}

/** Returns the class and the arguments that Java gets. */
function administer(words: string): string {
  const { stdout } = run('kafka-admin', words.split(' '));
  return stdout.replace(/.*-cp \S+ (.*)\n/, '$1').replace(`${folder}/client.properties`, 'FILE');
}

test.each([
  ['TopicCommand', 'org.apache.kafka.tools.TopicCommand'],
  ['ConsumerGroupCommand', 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand'],
  ['consumer.ConsoleConsumer', 'org.apache.kafka.tools.consumer.ConsoleConsumer'],
  ['AclCommand', 'kafka.admin.AclCommand'],
  ['ClusterTool', 'org.apache.kafka.tools.ClusterTool'],
  ['org.example.Tool', 'org.example.Tool'],
])('the tool %s is the class %s', async (tool, name) => {
  await installRelease('3.9.1');
  expect(administer(tool).split(' ')[0]).toBe(name);
});

test.each([
  ['3.9.1', 'TopicCommand --list', '--bootstrap-server SERVER --command-config FILE --list'],
  ['3.9.1', 'consumer.ConsoleConsumer', '--bootstrap-server SERVER --consumer.config FILE'],
  ['4.1.0', 'LeaderElectionCommand', '--bootstrap-server SERVER --admin.config FILE'],
  ['4.1.0', 'ProducerPerformance --topic a', '--producer.config FILE --topic a'],
  ['4.1.0', 'ClusterTool cluster-id', 'cluster-id --bootstrap-server SERVER --config FILE'],
  ['4.4.0', 'ClusterTool cluster-id', 'cluster-id --bootstrap-server SERVER --command-config FILE'],
  ['4.10.0', 'ConsoleConsumer', '--bootstrap-server SERVER --command-config FILE'],
  ['4.4.0', 'DumpLogSegments --files a', '--files a'],
])('in Kafka %s, %s gets %s', async (version, words, expected) => {
  await installRelease(version);
  expect(administer(words).replace(/^\S+ /, '')).toBe(expected);
});

test('an unknown tool is named', async () => {
  await installRelease('4.4.0');
  expect(run('kafka-admin', ['Topics'])).toMatchObject({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining('has no tool Topics') as unknown,
  });
});

test("the user's JVM options follow Moult's", async () => {
  expect(run('start').stdout).not.toContain('jvm.options');
  await writeFile(join(folder, 'jvm.options'), '-Xmx1g\n');
  expect(run('start').stdout).toMatch(/^-Xmx.* @\S+\/jvm\.options -cp \S+ kafka\.Kafka /);
});
