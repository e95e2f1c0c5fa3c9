import { reasonOf, runOnNode } from '@moult/member-probe/internal';
import type { DataRepair } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { type MemberFacts, readHintWindowMs } from '../client/facts.js';
import { attendNode, type AttendOptions, readLedger } from './attend.js';
import { type MemberSite, unitTemplate } from './install.js';
import type { Ledger } from './ledger.js';
import { type Ledgers, listCauses, peerCrash } from './owed.js';

/** How often the pause of the schedule is renewed (ms). It lasts five times as long. */
const attendMs = 60_000;

/** How often a ledger is read (ms) while a data repair is owed or running. */
const followMs = 2_000;

/** The records of the members, as far as they have been read. */
export interface Records {
  readonly ledgers: Ledgers;
  /** The answering members whose ledger is unknown. */
  readonly unread: readonly DataRepair[];
  /** Why `nodetool` does not work on a node, by node. */
  readonly unusable: ReadonlyMap<string, string>;
}

/** The knowledge about one start of a member. */
interface Visit {
  readonly generation: number;
  isBusy: boolean;
  attended?: { readonly at: number; readonly site: MemberSite };
  readAt: number;
  ledger?: Ledger;
  /** Null if `nodetool` works. Absent until a data repair needs it. */
  nodetoolError?: string | null;
  error?: string;
}

/** Follows the nodes' ledgers during a run, and starts their data repairs. It works in the background, so that observations stay fresh. */
export class RepairAttendant {
  readonly #connection: ClusterConnection;
  readonly #createdAt: number;
  readonly #visits = new Map<string, Visit>();

  constructor(connection: ClusterConnection) {
    this.#connection = connection;
    this.#createdAt = connection.now();
  }

  /** Returns what is known of these members, and refreshes it. The run has started the nodes in `returning`. */
  follow(members: readonly MemberFacts[], returning: readonly string[]): Records {
    const visits = members.map((facts) => [facts.node, this.#findVisit(facts)] as const);
    const ledgers = new Map(
      visits.flatMap(([node, { ledger }]) => (ledger ? [[node, ledger] as const] : [])),
    );
    const windows = members.flatMap(({ settings }) => readHintWindowMs(settings) ?? []);
    const hintWindowMs = windows.length === 0 ? undefined : Math.min(...windows);
    for (const [node, visit] of visits) {
      const wasServing = !returning.includes(node) && 1_000 * visit.generation < this.#createdAt;
      void this.#refresh(node, visit, { wasServing, hintWindowMs }, listCauses(node, ledgers));
    }
    return {
      ledgers,
      unread: visits.flatMap(([node, { ledger, error }]) => (ledger ? [] : describeUnread(node, error))),
      unusable: new Map(
        visits.flatMap(([node, { nodetoolError }]) =>
          nodetoolError == null ? [] : [[node, nodetoolError] as const],
        ),
      ),
    };
  }

  /** Safety rule: a ledger from before a member's restart says nothing about the writes that it has missed since. */
  #findVisit({ node, generation }: MemberFacts): Visit {
    const known = this.#visits.get(node);
    const visit = known?.generation === generation ? known : { generation, isBusy: false, readAt: -Infinity };
    this.#visits.set(node, visit);
    return visit;
  }

  async #refresh(
    node: string,
    visit: Visit,
    options: AttendOptions,
    causes: readonly string[],
  ): Promise<void> {
    const connection = this.#connection;
    const isActive = causes.length > 0 || visit.ledger?.isRepairing !== false;
    if (visit.isBusy || connection.now() - visit.readAt < (isActive ? followMs : attendMs)) return;
    visit.isBusy = true;
    try {
      if (visit.attended === undefined || connection.now() - visit.attended.at >= attendMs)
        visit.attended = { at: connection.now(), site: await attendNode(connection, node, options) };
      if (causes.length > 0) await this.#startRepair(node, visit, causes);
      visit.ledger = await readLedger(connection, node, visit.attended.site);
    } catch (error) {
      visit.error = reasonOf(error);
    } finally {
      Object.assign(visit, { isBusy: false, readAt: connection.now() });
    }
  }

  /** The node itself waits until its ring is ready. Safety rule: a timeout rejects, and does not count as an unusable `nodetool`. */
  async #startRepair(node: string, visit: Visit, causes: readonly string[]): Promise<void> {
    const run = (script: string): Promise<string> => runOnNode(this.#connection, node, script);
    if (causes.includes(peerCrash) && visit.ledger?.owed.includes(peerCrash) !== true)
      await run(`systemctl start ${unitTemplate}${peerCrash}.service`);
    if (visit.nodetoolError !== undefined) return;
    await run(`systemctl start --no-block ${unitTemplate}repair.service`);
    const probe = `${unitTemplate}probe`;
    const result = await run(
      `systemctl -q start ${probe} 2>/dev/null || { systemctl reset-failed ${probe}; echo failed; }`,
    );
    visit.nodetoolError =
      result === '' ? null : `nodetool fails for the service's user: see journalctl -u ${probe}`;
  }
}

/** A member whose ledger may show a data repair, because it has not been read. Pure. */
export function describeUnread(node: string, error?: string): DataRepair {
  const because = `it is not known yet whether ${node} needs a data repair`;
  return { node, state: 'unknown', because: error === undefined ? because : `${because}: ${error}` };
}
