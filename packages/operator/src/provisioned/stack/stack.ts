import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClusterSpec } from '@moult/cluster-stack';
import { CommandFailed } from '@moult/service';
import { lockedBy, type LockHolder } from '../terraform/explain.js';
import { findTerraform } from '../terraform/find-terraform.js';
import { lockedSentence, lockHolderIn } from '../terraform/state-locked.js';
import { type SavedPlan, Terraform } from '../terraform/terraform.js';
import { LockRecord } from './lock-record.js';
import { Progress } from './progress.js';
import type { RunRecords } from '../../rollout/current-run.js';
import type { Runner } from '../../rollout/managed-cluster.js';
import type { CloudAccess } from '../../account/cloud-access.js';
import type { ClusterRelease } from '../release/cluster-release.js';
import type { TerraformSignals } from '../terraform/settings.js';

/** Where Terraform runs, under the cluster's lease. */
export interface Workspace {
  readonly records: RunRecords;
  readonly state: { readonly bucket: string; readonly key: string };
  /** The cluster's local folder. */
  readonly folder: string;
  readonly synthesise: ClusterRelease['synthesise'];
  readonly cloud: CloudAccess;
  readonly account: string | undefined;
  readonly runner: Runner;
  readonly signals: TerraformSignals;
  /** Rejects if the lease was lost. */
  readonly still: () => Promise<void>;
}

/** An initialised Terraform configuration. Disposing it records that this process no longer works on it. */
export class Stack implements AsyncDisposable {
  readonly #runner: Runner;
  readonly #terraform: Terraform;
  readonly #notes: LockRecord;
  readonly #progress: Progress;

  private constructor(runner: Runner, terraform: Terraform, notes: LockRecord, progress: Progress) {
    this.#runner = runner;
    this.#progress = progress;
    this.#terraform = terraform;
    this.#notes = notes;
  }

  /** Initialises terraform in the folder of a configuration, and notes who works here. Called under the lease. */
  static async open(workspace: Workspace, folder: string): Promise<Stack> {
    const { records, state, runner } = workspace;
    const { holder, now, say } = runner;
    const notes = await LockRecord.begin({ s3: records.s3, records: records.place, state, holder, now });
    const progress = new Progress(say, () => performance.now());
    // Its provider starts for some ten seconds, in which nothing else is said.
    say('terraform: planning');
    const terraform = terraformOn(workspace, folder, { notes, progress });
    const stack = new Stack(runner, terraform, notes, progress);
    try {
      await terraform.init();
      return stack;
    } catch (error) {
      // The caller never receives the stack, so it cannot dispose it.
      await stack[Symbol.asyncDispose]();
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#notes.end();
  }

  /** How often terraform was started. */
  get calls(): number {
    return this.#terraform.calls;
  }

  /** How long terraform ran in all, in milliseconds. */
  get workedMs(): number {
    return this.#terraform.workedMs;
  }

  /** The same plan with before and after of what it changes in place. */
  async explained(plan: SavedPlan): Promise<SavedPlan> {
    return this.#terraform.explained(plan);
  }

  /** A saved plan; takes the lock of a run that is proved to be dead first. */
  async plan(options: { readonly destroy?: boolean } = {}): Promise<SavedPlan> {
    const plan = await this.#unlocked(() => this.#terraform.plan(options));
    this.#notes.alone();
    return plan;
  }

  /** Does what needs the lock; that of a run that is proved to be dead is taken first. */
  async #unlocked<Value>(work: () => Promise<Value>): Promise<Value> {
    try {
      return await work();
    } catch (error) {
      const holder = lockHolderIn(error);
      if (holder === undefined) throw error;
      await this.#takeLock(holder);
      return await work();
    }
  }

  /** Applies a plan that has passed the guard. */
  async apply(plan: SavedPlan): Promise<void> {
    // A choice that is told in an output alone is read back by the next command, so it has to be written too.
    if (plan.changes.length > 0 || plan.outputs.length > 0) await this.#carryOut(plan);
  }

  /** Carries a plan out that leaves nothing behind to describe. */
  async destroy(plan: SavedPlan): Promise<void> {
    if (plan.changes.length > 0) await this.#carryOut(plan);
  }

  async #carryOut(plan: SavedPlan): Promise<void> {
    this.#progress.begin(plan.changes.length);
    await this.#runner.interrupts.until('when Terraform has applied its plan', () =>
      this.#terraform.apply(plan),
    );
  }

  /** Keeps volumes whose making was interrupted: they exist, and nothing is ever gained by making one anew. */
  async keepTainted(addresses: readonly string[]): Promise<void> {
    await this.#unlocked(() => this.#terraform.untaint(addresses));
  }

  /** Takes resources out of the state; they stay in the cloud. */
  async forget(addresses: readonly string[]): Promise<void> {
    await this.#terraform.forget(addresses);
  }

  async #takeLock(holder: LockHolder): Promise<void> {
    const { say, now, hints } = this.#runner;
    if (this.#notes.isStale(holder.id)) {
      say(`The state is locked by ${lockedBy(holder, now())}, a run that has ended: the lock is removed`);
      await this.#terraform.unlock(holder.id);
      return;
    }
    const sentence = lockedSentence(holder, { folder: this.#terraform.folder, now: now() });
    throw CommandFailed.of('state-locked', 3, sentence, hints.again);
  }
}

/** Writes the Terraform configuration of a cluster, and gives its folder. */
export async function writeConfiguration(
  { folder, synthesise }: Workspace,
  spec: ClusterSpec,
): Promise<string> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  return synthesise(spec, join(folder, 'terraform'));
}

function terraformOn(
  { cloud, account, folder: home, signals, still }: Workspace,
  folder: string,
  { notes, progress }: { readonly notes: LockRecord; readonly progress: Progress },
): Terraform {
  const { binary, env } = findTerraform(process.env);
  const unnoted = new AbortController();
  return new Terraform({
    binary,
    folder,
    log: join(home, 'terraform.log'),
    env: { ...env, ...cloud.env },
    backend: cloud.backend,
    ...(cloud.kind === 'aws' && account !== undefined ? { account } : {}),
    onMessage: (message) => progress.hear(message),
    // Terraform takes seconds to reach the state; one that nobody could prove dead later is stopped before.
    onProcess: (pid, does) => void notes.add(pid, does).catch((error: unknown) => unnoted.abort(error)),
    onEnd: (how) => notes.ended(how),
    mayStart: still,
    signals: {
      leave: AbortSignal.any([signals.leave, unnoted.signal]),
      stop: AbortSignal.any([signals.stop, unnoted.signal]),
    },
  });
}
