import type { Laboratory } from '@moult/laboratory';
import { expect } from 'vitest';
import type { KafkaLogin } from './kafka-access.js';

/** Writes two records a second, and reads them in a consumer group. It prints a line for each result. */
const program = `
import json, sys
from confluent_kafka import Consumer, Producer

settings, topic, group = json.load(open(sys.argv[1]))
def say(kind, error): print(kind, "ok" if error is None else error.name(), flush=True)
connection = {**settings, "error_cb": lambda error: say("connect", error)}
producer = Producer({**connection, "acks": "all", "on_delivery": lambda error, _: say("write", error)})
consumer = Consumer({**connection, "group.id": group, "auto.offset.reset": "earliest", "topic.metadata.refresh.interval.ms": 2000})
consumer.subscribe([topic])
while True:
    try:
        producer.produce(topic, "record")
    except Exception as failure:
        say("write", failure.args[0])
    producer.poll(0)
    for message in consumer.consume(100, 0.5):
        say("read", message.error())
`;

const node = 'kafka-1';

/** A producer and a consumer group that keep their connections open. They run on the first node's instance. */
export class KafkaApplication implements AsyncDisposable {
  static #count = 0;
  readonly #lab: Laboratory;
  readonly #unit = `application-${String((KafkaApplication.#count += 1))}`;

  private constructor(lab: Laboratory) {
    this.#lab = lab;
  }

  /** Starts the clients. The consumer group has the topic's name, unless another is given. */
  static async start(
    lab: Laboratory,
    { ca, user, password, mechanism }: KafkaLogin,
    topic: string,
    group: string = topic,
  ): Promise<KafkaApplication> {
    const application = new KafkaApplication(lab);
    const path = `/root/${application.#unit}`;
    const settings = {
      'bootstrap.servers': `${(await lab.root(node, 'cat /run/moult/service-address')).trim()}:9092`,
      'security.protocol': 'SASL_SSL',
      'ssl.ca.pem': ca,
      'sasl.mechanism': mechanism,
      'sasl.username': user,
      'sasl.password': password,
    };
    await lab.root(
      node,
      `cat >${path}.py <<'END'\n${program}\nEND
cat >${path}.json <<'END'\n${JSON.stringify([settings, topic, group])}\nEND
: >${path}.log
systemd-run -q --unit ${application.#unit} -p StandardOutput=append:${path}.log /usr/bin/python3 ${path}.py ${path}.json`,
    );
    return application;
  }

  /** The results so far, such as `write ok` or `read GROUP_AUTHORIZATION_FAILED`. */
  async readResults(): Promise<readonly string[]> {
    return (await this.#lab.root(node, `cat /root/${this.#unit}.log`)).split('\n').filter(Boolean);
  }

  /** Waits until each of these results has occurred three more times, and returns all results of that period. */
  async awaitResults(...wanted: readonly string[]): Promise<readonly string[]> {
    const { length } = await this.readResults();
    let results: readonly string[] = [];
    const listMissing = async () => {
      results = (await this.readResults()).slice(length);
      const missing = wanted.filter((one) => results.filter((result) => result === one).length < 3);
      return missing.map((one) => `${one}, among ${[...new Set(results)].join(', ')}`);
    };
    await expect.poll(listMissing, { timeout: 90_000, interval: 1_000 }).toEqual([]);
    return results;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#lab.root(node, `systemctl stop ${this.#unit}`);
  }
}
