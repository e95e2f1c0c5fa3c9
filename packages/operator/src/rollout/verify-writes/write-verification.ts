import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Operation, printHistory } from '@moult/history-checker/internal';
import { travelMs } from '@moult/member-probe/internal';
import { headlineOf, type ReportParts, type ReportVerdict, type RunReport } from '@moult/report/internal';
import {
  type Entry,
  errorMessage,
  type Plan,
  type RunEnd,
  type RunEvent,
} from '@moult/rolling-upgrade/internal';
import { type AdoptedWorkload, type ClusterConnection, CommandFailed } from '@moult/service';
import { processClock as clock } from '../traffic/clock.js';
import { printFinalReads } from '../traffic/final-reads.js';
import { readBack } from '../traffic/read-back.js';
import { defaultTraffic } from '../traffic/slots.js';
import { endLines, figureLine } from '../traffic/summary-lines.js';
import { Traffic } from '../traffic/traffic.js';
import { FollowedMembers } from './followed-members.js';
import { chooseMaxGapMs, judgeWrites, type WriteEvidence } from './judge-writes.js';
import {
  checkedKeys,
  hasLeftoverKeys,
  keyPrefix,
  prepareKeys,
  removeKeys,
  testPermissions,
} from './test-keys.js';

/** A cluster whose writes can be verified. */
export interface VerifiableCluster {
  /** Whether this command has `--verify-writes`. Without it, a resumed run only deletes the keys of a killed command. */
  readonly isRequested: boolean;
  readonly connection: ClusterConnection;
  readonly loadWorkload: () => Promise<AdoptedWorkload>;
  /** Writes or removes the rehearsal record of a run. Returns the path of a written one. */
  readonly recordVerdict: (plan: Plan, report: RunReport) => Promise<string | null>;
}

/** The run that is verified. */
interface VerifiedRun {
  readonly plan: Plan;
  readonly isResumed: boolean;
  readonly say: (line: string) => void;
}

/** Half a rehearsal's rate, because the cluster has other clients, and each write opens a connection. It stops after two hours. */
const pace = { writeEveryMs: 50, readEveryMs: 100, minimumPerSecond: 10, longestMs: 2 * 3_600_000 };

/** How long (ms) members may take to apply the last writes. */
const catchUpMs = 10_000;

/**
 * Checks that the operator may write, read and delete the keys of `--verify-writes`.
 * @throws {CommandFailed} (4)
 */
export async function requireTestWrites({ connection, loadWorkload }: VerifiableCluster): Promise<void> {
  await testPermissions(new FollowedMembers(await loadWorkload(), connection).access).catch(refuseTestWrites);
}

function refuseTestWrites(error: unknown): never {
  throw CommandFailed.of('test-write-refused', 4, [
    `--verify-writes must write, read and delete keys below ${keyPrefix}, and no member accepted that. ${errorMessage(error)}`,
    'Use credentials with these permissions, or omit the option.',
  ]);
}

/** The clients of `--verify-writes` around one command's part of a run. Without a cluster, it does nothing. */
export class WriteVerification {
  readonly #cluster: VerifiableCluster | undefined;
  readonly #run: VerifiedRun;
  /** Set from the moment that this command holds the lease until its keys are removed. */
  #members: FollowedMembers | undefined;
  #clients: { readonly traffic: Traffic; readonly before: readonly Operation[] } | undefined;
  #evidence: WriteEvidence | undefined;
  #report: RunReport | undefined;
  #verdict: ReportVerdict | undefined;

  constructor(cluster: VerifiableCluster | undefined, run: VerifiedRun) {
    this.#cluster = cluster;
    this.#run = run;
  }

  /**
   * Starts the clients. Safety rule: call it under the lease, or it would delete the keys of another command's clients.
   * @throws {CommandFailed} (4) if the first keys cannot be written.
   */
  async begin(): Promise<void> {
    const cluster = this.#cluster;
    if (cluster === undefined || this.#members !== undefined) return;
    if (!cluster.isRequested && !this.#run.isResumed) return;
    const workload = await cluster.loadWorkload();
    const members = (this.#members = new FollowedMembers(workload, cluster.connection));
    if (!cluster.isRequested) return;
    const before = await prepareKeys(members.access).catch(refuseTestWrites);
    const settings = {
      ...defaultTraffic,
      ...pace,
      seed: 1,
      prefix: keyPrefix,
      hasCompareAndSet: workload.hasCompareAndSet,
      clients: { inPlace: 6, all: 0 },
      deadlineMs: defaultTraffic.deadlineMs + travelMs(cluster.connection),
    };
    const traffic = new Traffic(settings, {
      clock,
      get targets() {
        return members.listVoters();
      },
      inPlace: () => members.listServing().map(({ member }) => member),
    });
    this.#clients = { traffic, before };
    this.#run.say(`verifying writes: clients use ${String(checkedKeys.length)} keys below ${keyPrefix}`);
  }

  /** Follows the members that the run observes. */
  follow(event: RunEvent): void {
    if (event.kind === 'looked') this.#members?.follow(event.service);
  }

  /** Stops the clients, reads their keys from every member, and deletes them. Omit `end` after an error. It never rejects. */
  async finish(end?: RunEnd): Promise<void> {
    const [members, clients, endedAt] = [this.#members, this.#clients, clock.now()];
    [this.#members, this.#clients] = [undefined, undefined];
    const record = await clients?.traffic.stop();
    // Safety rule: the keys now belong to the command that has taken over.
    if (members === undefined || end?.kind === 'overtaken' || end?.kind === 'busy') return;
    if (clients === undefined || record === undefined) return this.#removeLeftovers(members);
    const { plan, isResumed } = this.#run;
    this.#evidence = {
      record,
      operations: [...clients.before, ...record.operations],
      held: await readBack(members.listVoters(), checkedKeys, { ...members.access, catchUpMs }),
      endedAt,
      isResumed,
      maxGapMs: chooseMaxGapMs(plan) + travelMs(this.#cluster?.connection),
      whyKeysRemain: await this.#removeKeys(members),
    };
  }

  /** The traffic and the checks for the run's report. */
  judge(entries: readonly Entry[]): Pick<ReportParts, 'checks' | 'traffic'> {
    return this.#evidence === undefined
      ? { traffic: null, checks: [] }
      : judgeWrites(this.#evidence, entries);
  }

  /** Takes note of the run's report, and writes the clients' history and final reads into its folder. */
  async saveHistory(folder: string, report: RunReport): Promise<void> {
    if (this.#evidence === undefined) return;
    this.#report = report;
    const { operations, held } = this.#evidence;
    await writeFile(join(folder, 'history.jsonl'), printHistory({ initial: new Map(), operations }));
    if (held.kind === 'read')
      await writeFile(join(folder, 'final-reads.json'), printFinalReads(held.members));
  }

  /** Records and prints the verdict of the run's report, once. It never rejects. */
  async announce(): Promise<void> {
    const [report, { plan, say }] = [this.#report, this.#run];
    if (report === undefined || this.#cluster === undefined || this.#verdict !== undefined) return;
    this.#verdict = report.verdict;
    const record = await this.#cluster.recordVerdict(plan, report).then(
      (path) =>
        `record: ${path ?? 'none; only a passed upgrade of all nodes from one image and version writes one'}`,
      (error: unknown) => `warning: the rehearsal record could not be updated: ${errorMessage(error)}`,
    );
    const { versions, lostWrites, writePause } = headlineOf(report);
    const figures = [versions, lostWrites.sentence, ...figureLine('longest write pause', writePause)];
    for (const line of [...figures, record, ...endLines(report.verdict)]) say(line);
  }

  /**
   * Ends a command whose run has completed.
   * @throws {CommandFailed} (1) if verification was requested and has not passed.
   */
  requirePass(): void {
    const kind = this.#verdict?.kind;
    if (this.#cluster?.isRequested !== true || kind === 'passed') return;
    const cause = this.#verdict?.causes[0]?.says ?? 'This command has no report of the run.';
    throw kind === 'failed'
      ? CommandFailed.of(
          'verification-failed',
          1,
          `The run is complete, but --verify-writes failed. ${cause}`,
        )
      : CommandFailed.of(
          'verification-undecided',
          1,
          `The run is complete, but --verify-writes has no verdict. ${cause}`,
        );
  }

  /** Most resumed runs never had clients, and their credentials may not cover the prefix, so a failed read is not reported. */
  async #removeLeftovers(members: FollowedMembers): Promise<void> {
    const isOwn = this.#cluster?.isRequested === true;
    if (isOwn || (await hasLeftoverKeys(members.access).catch(() => false))) await this.#removeKeys(members);
  }

  /** Returns why keys may remain, or null. */
  async #removeKeys(members: FollowedMembers): Promise<string | null> {
    try {
      await removeKeys(members.access);
      return null;
    } catch (error) {
      const because = errorMessage(error);
      this.#run.say(`warning: keys may remain below ${keyPrefix}, and can be deleted: ${because}`);
      return because;
    }
  }
}
