import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ClientMachine } from '@moult/laboratory';
import type { DescribedCluster } from './described-cluster.js';

/** Writes ten numbers a second until SIGTERM, reads them back in a consumer group, and prints the counts. */
const program = `import json, signal, sys, time
from confluent_kafka import Consumer, Producer

connection = json.load(open("/root/connection.json"))
topic = sys.argv[1]
acknowledged, consumed, stopping = set(), set(), []
signal.signal(signal.SIGTERM, lambda *_: stopping.append(True))
producer = Producer({**connection, "acks": "all", "enable.idempotence": True})
consumer = Consumer({**connection, "group.id": topic, "auto.offset.reset": "earliest"})
consumer.subscribe([topic])

def consume():
    for message in consumer.consume(100, 0.1):
        if message.error() is None:
            consumed.add(message.value())

def report(error, message):
    if error is None:
        acknowledged.add(message.value())

number = 0
while not stopping:
    number += 1
    producer.produce(topic, key=str(number), value=str(number), on_delivery=report)
    producer.poll(0)
    consume()
producer.flush(20)
deadline = time.monotonic() + 40
while acknowledged - consumed and time.monotonic() < deadline:
    consume()
print(json.dumps({"sent": number, "acknowledged": len(acknowledged), "missing": len(acknowledged - consumed)}))
`;

/** A producer and a consumer group on an application's instance. Disposal terminates the instance. */
export interface KafkaTraffic extends AsyncDisposable {
  /** Stops writing. `missing` counts the acknowledged records that the group has not read. */
  finish(): Promise<Record<'acknowledged' | 'missing' | 'sent', number>>;
}

/** Starts traffic on a topic, with the login that `access issue` has written into a folder of the team. */
export async function startKafkaTraffic(
  { lab, team }: DescribedCluster,
  { folder, topic }: Record<'folder' | 'topic', string>,
): Promise<KafkaTraffic> {
  const read = (name: string): Promise<string> => readFile(join(team.path, folder, name), 'utf8');
  const { nodes } = await lab.describe();
  const connection = {
    'bootstrap.servers': nodes.map(({ serviceAddress }) => `${serviceAddress}:9092`).join(','),
    'security.protocol': 'SASL_SSL',
    'ssl.ca.pem': await read('ca.pem'),
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.username': await read('user'),
    'sasl.password': await read('password'),
  };
  const machine = await ClientMachine.launch(lab, folder, 'clients');
  await machine.root(`cat >/root/connection.json <<'END'\n${JSON.stringify(connection)}\nEND
cat >/root/traffic.py <<'END'\n${program}\nEND
systemd-run --unit traffic -p StandardOutput=file:/root/counts -p StandardError=journal /usr/bin/python3 /root/traffic.py ${topic}`);
  return {
    finish: async () =>
      JSON.parse(await machine.root('systemctl stop traffic && cat /root/counts')) as Awaited<
        ReturnType<KafkaTraffic['finish']>
      >,
    [Symbol.asyncDispose]: () => machine[Symbol.asyncDispose](),
  };
}
