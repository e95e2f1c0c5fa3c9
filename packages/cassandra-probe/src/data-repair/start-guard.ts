import { reasonOf, runOnNode } from '@moult/member-probe';
import { done, type MemberProblem, type Outcome } from '@moult/rolling-upgrade';
import type { ClusterConnection } from '@moult/service';
import { memberOf } from '../client/connect.js';
import { limitsOf, type Reading } from '../driver/observe.js';
import { volumePath } from '../service/node-scripts.js';
import { canRebuild, judgeAbsence, listExpired, readAbsence } from './absence.js';
import { readGracePeriods } from './tables.js';

/** Keeps a run from starting a node that has been out for longer than `gc_grace_seconds`, as after a halt that lasted for days. */
export class StartGuard {
  readonly #connection: ClusterConnection;
  readonly #accepted: readonly string[];
  /** When each member last answered this process. */
  readonly #answeredAt = new Map<string, number>();
  #last: Reading | undefined;

  constructor(connection: ClusterConnection, accepted: readonly string[] = []) {
    this.#connection = connection;
    this.#accepted = accepted;
  }

  record(reading: Reading): void {
    this.#last = reading;
    for (const { node } of reading.reports) this.#answeredAt.set(node, this.#connection.now());
  }

  /** Refuses only if the node can be rebuilt instead. */
  async check(node: string): Promise<Outcome> {
    const reading = this.#last;
    if (reading === undefined || this.#connection.run === undefined) return done();
    if (!canRebuild(this.#connection, reading.seen, node)) return done();
    try {
      const problem = await this.#findProblem(node, reading);
      if (problem === undefined) return done();
      const because = `${node} is not started: ${problem.message}. Abort the run, and rebuild the node`;
      return { kind: 'refused', because };
    } catch (error) {
      return { kind: 'again', because: reasonOf(error) };
    }
  }

  async #findProblem(node: string, { seen, reports }: Reading): Promise<MemberProblem | undefined> {
    const connection = this.#connection;
    const [member, peer] = [seen.members.find((one) => one.node === node), reports[0]];
    if (member?.answer.kind !== 'silent' || peer === undefined) return undefined;
    const tables = await readGracePeriods(memberOf(connection, peer.node), limitsOf(connection));
    // Querying a peer starts a JVM, which would prolong every node's absence.
    const atMostMs = connection.now() - (this.#answeredAt.get(node) ?? -Infinity);
    if (listExpired(tables, atMostMs).length === 0 || (await this.#hasNoData(node))) return undefined;
    const absence = await readAbsence(connection, node, reports);
    const evidence = { absence, tables, accepted: this.#accepted, isRebuildable: true };
    return judgeAbsence(member, evidence).member.answer.problems?.[0];
  }

  /** A node that is rebuilt or added starts empty, and so revives nothing. */
  async #hasNoData(node: string): Promise<boolean> {
    return (
      (await runOnNode(
        this.#connection,
        node,
        `test -d ${volumePath}/cassandra/data/system || echo empty`,
      )) === 'empty'
    );
  }
}
