import { S3Journal } from '@moult/aws';
import {
  type FinalizationEntry,
  type RunRecord,
  S3CurrentRun,
  S3FinalizationJournal,
} from '@moult/aws/internal';
import { type ClusterSession, observeCurrentRun } from '@moult/operator/internal';
import type { Entry, Plan } from '@moult/rolling-upgrade/internal';

/** A run of a cluster with its whole journal. */
export interface RunRead {
  readonly run: string;
  readonly intent: RunRecord['intent'];
  readonly plan: Plan;
  /** The run's journal entries; empty only if no run was started. */
  readonly entries: readonly Entry[];
}

type Where = Pick<ClusterSession, 'clients' | 'stateBucket' | 'config' | 'release' | 'entries'>;

/** Reads a cluster's current or last run from the state bucket; null if there is none with a plan. */
export async function readRun(where: Where): Promise<RunRead | null> {
  const place = { bucket: where.stateBucket, prefix: prefixOf(where) };
  const { pointer, entries } = await observeCurrentRun({
    s3: where.clients.s3,
    place,
    entries: where.entries,
  });
  const { record } = pointer;
  if (record === null) return null;
  const [plan] = entries.flatMap(({ fact }) => (fact.kind === 'plan-accepted' ? [fact.plan] : []));
  return plan === undefined ? null : { run: record.run, intent: record.intent, plan, entries };
}

/** Reads the events of a cluster's finalizations from the state bucket. */
export async function readFinalizationEntries(where: Where): Promise<readonly FinalizationEntry[]> {
  const place = { bucket: where.stateBucket, prefix: prefixOf(where) };
  return (await new S3FinalizationJournal(where.clients.s3, place).read()).entries;
}

/** Follows the journal of a run in another process, and reads each entry once. */
export class RunFollower {
  readonly #where: Where;
  readonly #intent: RunRecord['intent'];
  #followed: { readonly run: string; readonly journal: S3Journal; next: number } | null = null;

  constructor(where: Where, intent: RunRecord['intent']) {
    this.#where = where;
    this.#intent = intent;
  }

  /** Returns the journal entries written since the last call; none if the cluster's last run is not of the followed kind, such as `upgrade`. */
  async news(): Promise<readonly Entry[]> {
    const record = await readCurrentRun(this.#where);
    if (record === null || record.intent !== this.#intent) return [];
    const { run } = record;
    if (this.#followed?.run !== run) this.#followed = { run, journal: journalOf(this.#where, run), next: 0 };
    const entries = await this.#followed.journal.read(this.#followed.next);
    this.#followed.next += entries.length;
    return entries;
  }
}

function prefixOf({ config, release }: Where): string {
  return `moult/${config.environment}/${config.cluster ?? release.service.name}/`;
}

async function readCurrentRun(where: Where): Promise<RunRecord | null> {
  const at = { bucket: where.stateBucket, prefix: prefixOf(where) };
  return (await new S3CurrentRun(where.clients.s3, at).read()).record;
}

function journalOf(where: Where, run: string): S3Journal {
  return new S3Journal(where.clients.s3, {
    bucket: where.stateBucket,
    prefix: `${prefixOf(where)}journal/${run}/`,
  });
}
