import { setTimeout as sleep } from 'node:timers/promises';
import { GetParameterCommand } from '@aws-sdk/client-ssm';
import { askPostgres, ClientMachine, type Laboratory, findPostgresPrimary } from '@moult/laboratory';
import { expect } from 'vitest';

/** Patroni's `loop_wait` on the images (ms). */
const loopMs = 5_000;

/** A consumer of the logical slot `feed`. It runs `pg_recvlogical` on a machine of its own, with the published connection string. */
export class LogicalConsumer implements AsyncDisposable {
  readonly #lab: Laboratory;
  readonly #machine: ClientMachine;

  private constructor(lab: Laboratory, machine: ClientMachine) {
    this.#lab = lab;
    this.#machine = machine;
  }

  /** Launches the machine, and creates the consumer's role. */
  static async launch(lab: Laboratory): Promise<LogicalConsumer> {
    const consumer = new LogicalConsumer(lab, await ClientMachine.launch(lab, 'consumer', 'clients'));
    await askPostgres(
      lab,
      await findPostgresPrimary(lab),
      "create role reader login replication password 'reader'",
    );
    await consumer.#machine.root(
      `cat >/root/ca.pem <<'PEM'\n${await consumer.#readOutput('authority')}\nPEM`,
    );
    return consumer;
  }

  /** Creates the slot, as a consumer does that has not heard of Moult. */
  async createSlot(): Promise<void> {
    // In its first loop after a restart, Patroni drops the slots that it does not know.
    await sleep(2 * loopMs);
    await this.#receive('--create-slot --plugin test_decoding');
    await sleep(2 * loopMs);
    const listing = "select slot_name from pg_replication_slots where slot_type = 'logical'";
    expect(await askPostgres(this.#lab, await findPostgresPrimary(this.#lab), listing)).toBe('feed');
  }

  /** Reads and confirms every change up to now, and stops. Returns all keys of `moult.keys` that it has ever read. */
  async catchUp(): Promise<ReadonlySet<string>> {
    const end = await askPostgres(
      this.#lab,
      await findPostgresPrimary(this.#lab),
      'select pg_current_wal_lsn()',
    );
    await this.#receive(`--start --no-loop --endpos ${end} --file changes`);
    const keys = await this.#machine.root(
      `sed -n "s/^table moult.keys: INSERT: key.text.:'\\([^']*\\)'.*/\\1/p" /root/changes`,
    );
    return new Set(keys.split('\n'));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#machine[Symbol.asyncDispose]();
  }

  async #receive(options: string): Promise<void> {
    const login = 'PGUSER=reader PGPASSWORD=reader PGDATABASE=postgres';
    const address = await this.#readOutput('connection-string');
    await this.#machine.root(
      `cd /root; ${login} /usr/lib/postgresql/17/bin/pg_recvlogical -d '${address}' --slot feed ${options}`,
    );
  }

  async #readOutput(name: string): Promise<string> {
    const Name = `/moult/dev/postgres-outputs/${name}`;
    return (await this.#lab.clients.ssm.send(new GetParameterCommand({ Name }))).Parameter?.Value ?? '';
  }
}
