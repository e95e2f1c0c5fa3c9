import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import type { OwnersCluster } from '../owners-cluster.js';

const login = '/etc/kafka/moult.properties';
const acknowledgement = z.object({ timestamp: z.number(), value: z.string() });

/** An application and an administrator of the Kafka fixture, on the one machine that runs no server. */
export class KafkaClient {
  readonly #owner: OwnersCluster;
  readonly #servers: string;

  constructor(owner: OwnersCluster, brokers: readonly string[]) {
    this.#owner = owner;
    this.#servers = brokers.map((address) => `${address}:9092`).join(',');
  }

  /** Runs the administration tool of this class, and returns its output. */
  administer(tool: string, args: string): Promise<string> {
    return this.#run(`${this.#formatCommand(tool)} --command-config ${login} ${args}`);
  }

  /** Sets the dynamic default of all brokers for one `KEY=VALUE`. */
  async setClusterDefault(setting: string): Promise<void> {
    await this.#run(`/usr/local/bin/kafka-run-class kafka.admin.ConfigCommand --bootstrap-server ${this.#servers} \
--command-config ${login} --alter --entity-type brokers --entity-default --add-config ${setting}`);
  }

  /** Starts writing ten numbered records per second with `acks=all`. */
  async startWriting(topic: string): Promise<void> {
    await this.#run(`systemd-run --unit producer -p StandardOutput=file:/root/produced -p StandardError=journal \
${this.#formatCommand('VerifiableProducer')} --producer.config ${login} --topic ${topic} --acks -1 --throughput 10`);
  }

  /** Stops writing, and returns the acknowledged records. Rejects if the producer has ended early. */
  async stopWriting(): Promise<readonly z.infer<typeof acknowledgement>[]> {
    await this.#run('systemctl is-active producer && systemctl stop producer');
    const lines = await this.#readLines('grep producer_send_success /root/produced');
    return lines.map((line) => acknowledgement.parse(JSON.parse(line)));
  }

  /** Reads all values of a topic. */
  async readValues(topic: string): Promise<ReadonlySet<string>> {
    const args = `--consumer.config ${login} --topic ${topic} --from-beginning --timeout-ms 30000`;
    return new Set(await this.#readLines(`${this.#formatCommand('consumer.ConsoleConsumer')} ${args}`));
  }

  /** Reads a command's output in compressed parts, because SSH returns only the last 64 KiB. */
  async #readLines(command: string): Promise<readonly string[]> {
    const parts = await this.#run(`cd "$(mktemp -d)" && ${command} | gzip | split -b 45000 && ls "$PWD"/*`);
    const chunks: Buffer[] = [];
    for (const part of parts.trim().split('\n'))
      chunks.push(Buffer.from(await this.#run(`base64 ${part}`), 'base64'));
    return gunzipSync(Buffer.concat(chunks)).toString().trim().split('\n');
  }

  #formatCommand(tool: string): string {
    return `/usr/local/bin/kafka-run-class org.apache.kafka.tools.${tool} --bootstrap-server ${this.#servers}`;
  }

  #run(script: string): Promise<string> {
    return this.#owner.onNodes(script, ['kafka-g']);
  }
}
