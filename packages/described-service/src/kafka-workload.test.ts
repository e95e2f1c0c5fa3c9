// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { loadDescription } from './format/load.js';

const path = join(import.meta.dirname, '../descriptions/kafka.moult.yaml');
const { workload } = (await loadDescription({ name: 'kafka', path })).description;

/** A stand-in for the client library, whose producer prints the values that it gets. */
const library = `import time
KafkaError = KafkaException = None
class Message:
    def __init__(self, key): self.key = key.encode
class Producer:
    def __init__(self, settings): self.report = settings["on_delivery"]
    def produce(self, topic, key, value):
        print(value)
        self.report(None, Message(key))
    def poll(self, seconds): time.sleep(seconds)
    def flush(self, seconds): pass
`;

/** Four brokers, of which the first three have the only partition. */
const admin = `from types import SimpleNamespace as Fields
from unittest.mock import MagicMock
AdminClient = NewTopic = MagicMock()
AdminClient().list_topics.return_value = Fields(
    brokers={id: Fields(id=id, host=f"kafka-{id}", port=9092) for id in (1, 2, 3, 4)},
    topics={"xrecords": Fields(error=None, partitions={0: Fields(id=0, leader=1, replicas=[1, 2, 3])})},
)
`;

/**
 * Answers with the batches that Kafka 3.9.1 has stored for these requests: write kept, deleted and again; delete deleted, again and absent;
 * write again. Each response ends in the middle of a further batch, and kafka-2 has only the first.
 */
const brokers = `
BATCHES = {
    0: "AAAAAAAAAAAAAABZAAAAAAKzBTmTAAAAAAACAAABovyMOu8AAAGi/Iw67wAAAAAAAAAAAAAAAAAAAAAAAxYAAAAIa2VwdAIxABwAAAIOZGVsZXRlZAIxABgAAAQKYWdhaW4CMQA=",
    3: "AAAAAAAAAAMAAABYAAAAAAL9fE1WAAAAAAACAAABovyMQ0AAAAGi/IxDQAAAAAAAAAABAAAAAAAAAAAAAxoAAAAOZGVsZXRlZAEAFgAAAgphZ2FpbgEAGAAABAxhYnNlbnQBAA==",
    6: "AAAAAAAAAAYAAAA+AAAAAAIeWwZGAAAAAAAAAAABovyMSR4AAAGi/IxJHgAAAAAAAAACAAAAAAAAAAAAARgAAAAKYWdhaW4CMQA=",
}
def connect(self, host, port): self.end = {"kafka-1": 7, "kafka-2": 3, "kafka-3": 7}[host]
def fetch(self, topic, partition, offset):
    batch = base64.b64decode(BATCHES.get(offset, ""))
    return self.end, batch + batch[:40]
Broker.__init__, Broker.fetch = connect, fetch
`;

const folder = await mkdtemp(join(tmpdir(), 'moult-kafka-'));
afterAll(() => rm(folder, { recursive: true }));
await mkdir(join(folder, 'confluent_kafka'));
await writeFile(join(folder, 'confluent_kafka/__init__.py'), library);
await writeFile(join(folder, 'confluent_kafka/admin.py'), admin);

function run(script = 'exit(1)', { input = '', address = '' }): string {
  const names = ['KEY_PREFIX', 'ADDRESSES', 'CA_FILE', 'USER', 'PASSWORD'];
  const env = {
    PATH: process.env['PATH'],
    MOULT_ADDRESS: address,
    ...Object.fromEntries(names.map((name) => [`MOULT_${name}`, 'x'])),
  };
  return execFileSync('python3', ['-c', script], { cwd: folder, env, input, encoding: 'utf8' });
}

test('a write is a record with a value, and a delete is a tombstone', () => {
  expect(run(workload?.write, { input: 'key\n' })).toBe('1\nok key\n');
  expect(run(workload?.delete, { input: 'key\n' })).toBe('None\nok key\n');
});

test.each([
  ['a follower lists each key whose last record is no tombstone', 'kafka-3', 'kept\nagain\n'],
  ["a follower that lacks records does not list the leader's keys", 'kafka-2', 'kept\ndeleted\nagain\n'],
  ["a member without a replica lists the leader's keys", 'kafka-4', 'kept\nagain\n'],
])('%s', (_, address, keys) => {
  const script = workload?.list.replace('# Prints each key', `${brokers}$&`);
  expect(run(script, { address })).toBe(keys);
});
