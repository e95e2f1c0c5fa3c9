import { reasonOf } from '@moult/member-probe/internal';
import { done } from '@moult/rolling-upgrade';
import type { Outcome } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { memberOf } from '../client/connect.js';
import { limitsOf, type Reading } from './observe.js';
import { canRebuild, judgeAbsence, listExpired, readAbsence } from '../data-repair/absence.js';
import { readGracePeriods } from '../data-repair/tables.js';

/** Keeps a run from starting a node that has been out for longer than `gc_grace_seconds`, as after a halt that lasted for days. */
export class StartGuard {
  readonly #connection: ClusterConnection;
  readonly #accepted: readonly string[];
  /** The nodes that have passed the check, or have answered this process. The deadlines of the run limit their absence. */
  readonly #cleared = new Set<string>();
  #last: Reading | undefined;

  constructor(connection: ClusterConnection, accepted: readonly string[] = []) {
    this.#connection = connection;
    this.#accepted = accepted;
  }

  record(reading: Reading): void {
    this.#last = reading;
    for (const { node } of reading.reports) this.#cleared.add(node);
  }

  /** Refuses only if the node can be rebuilt instead. */
  async check(node: string): Promise<Outcome> {
    const reading = this.#last;
    if (reading === undefined || this.#cleared.has(node)) return done();
    if (!canRebuild(this.#connection, reading.seen, node)) return done();
    try {
      const problem = await this.#findProblem(node, reading);
      const advice = 'Abort the run and rebuild the node, or resume with --accept-loss';
      if (problem !== undefined)
        return { kind: 'refused', because: `${node} is not started: ${problem}. ${advice}` };
      this.#cleared.add(node);
      return done();
    } catch (error) {
      return { kind: 'again', because: reasonOf(error) };
    }
  }

  async #findProblem(node: string, { seen, reports }: Reading): Promise<string | undefined> {
    const connection = this.#connection;
    const [member, peer] = [seen.members.find((one) => one.node === node), reports[0]];
    if (member === undefined || peer === undefined) return undefined;
    const tables = await readGracePeriods(memberOf(connection, peer.node), limitsOf(connection));
    if (listExpired(tables, Infinity).length === 0) return undefined;
    const absence = await readAbsence(connection, node, reports);
    const evidence = { absence, tables, accepted: this.#accepted, isRebuildable: true };
    return judgeAbsence(member, evidence).member.answer.problems?.[0]?.message;
  }
}
