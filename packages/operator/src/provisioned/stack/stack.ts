import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClusterSpec } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { lockedBy, type LockHolder } from '../terraform/explain.js';
import { findTerraform } from '../terraform/find-terraform.js';
import { lockedSentence, lockHolderIn } from '../terraform/state-locked.js';
import { type SavedPlan, Terraform } from '../terraform/terraform.js';
import { LockRecord } from './lock-record.js';
import { Progress } from './progress.js';
import type { RunRecords } from '../../state/current-run.js';
import type { Runner } from '../../rollout/managed-cluster.js';
import { type CloudAccess, commandVariables } from '../../account/cloud-access.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import type { TerraformSettings, TerraformSignals } from '../terraform/settings.js';

/** Where Terraform runs, under the cluster's lease. */
export interface Workspace {
  readonly records: RunRecords;
  readonly state: { readonly bucket: string; readonly key: string };
  /** The cluster's local folder. */
  readonly folder: string;
  readonly synthesise: DesiredDeployment['synthesise'];
  readonly cloud: CloudAccess;
  readonly account: string | undefined;
  readonly runner: Runner;
  readonly signals: TerraformSignals;
  /** Rejects if the lease was lost. */
  readonly still: () => Promise<void>;
  readonly onCall?: TerraformSettings['onCall'];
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

  /** Initialises Terraform in a configuration folder, and records this process as the owner. Call it under the lease. `shown` is the plan to apply, if one exists already. */
  static async open(workspace: Workspace, folder: string, shown: SavedPlan | null = null): Promise<Stack> {
    const { records, state, runner } = workspace;
    const { holder, now, say } = runner;
    const notes = await LockRecord.begin({ s3: records.s3, records: records.place, state, holder, now });
    const progress = new Progress(say, () => performance.now());
    // Prints a progress line now, because the AWS provider takes seconds to start without any output.
    say(shown === null ? 'terraform: planning' : 'terraform: using the plan that was shown');
    const terraform = createTerraform(workspace, folder, { notes, progress });
    const stack = new Stack(runner, terraform, notes, progress);
    try {
      await terraform.init();
      return stack;
    } catch (error) {
      // Disposes the stack here if `init` fails, because the caller never receives it.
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

  /** Adds the before and after values of in-place updates to a plan. */
  async explained(plan: SavedPlan): Promise<SavedPlan> {
    return this.#terraform.explained(plan);
  }

  /** Creates a saved plan. Removes a provably stale lock first. */
  async plan(options: { readonly destroy?: boolean } = {}): Promise<SavedPlan> {
    const plan = await this.#runUnlocked(() => this.#terraform.plan(options));
    this.#notes.alone();
    return plan;
  }

  /** Runs `work`, which needs the state lock. Removes a provably stale lock and retries. */
  async #runUnlocked<Value>(work: () => Promise<Value>): Promise<Value> {
    try {
      return await work();
    } catch (error) {
      const holder = lockHolderIn(error);
      if (holder === undefined) throw error;
      await this.#takeLock(holder);
      return await work();
    }
  }

  /** Applies a plan that has been checked for destructive changes. */
  async apply(plan: SavedPlan): Promise<void> {
    // A plan that changes only outputs is applied too, because the next command reads the cluster's settings from them.
    if (plan.changes.length > 0 || plan.outputs.length > 0) await this.#carryOut(plan);
  }

  /** Applies a destroy plan. */
  async destroy(plan: SavedPlan): Promise<void> {
    if (plan.changes.length > 0) await this.#carryOut(plan);
  }

  async #carryOut(plan: SavedPlan): Promise<void> {
    this.#progress.begin(plan.changes.length);
    await this.#runner.interrupts.until('when Terraform has applied its plan', () =>
      this.#terraform.apply(plan),
    );
  }

  /** Untaints volumes whose creation was interrupted: they exist, and replacing them gains nothing. */
  async keepTainted(addresses: readonly string[]): Promise<void> {
    await this.#runUnlocked(() => this.#terraform.untaint(addresses));
  }

  /** Takes resources out of the state; they stay in the cloud. */
  async forget(addresses: readonly string[]): Promise<void> {
    await this.#terraform.forget(addresses);
  }

  async #takeLock(holder: LockHolder): Promise<void> {
    const { say, now, hints } = this.#runner;
    if (this.#notes.isStale(holder.id)) {
      say(
        `The state is locked by ${lockedBy(holder, now())}, whose process has exited: removing the stale lock`,
      );
      await this.#terraform.unlock(holder.id);
      return;
    }
    const sentence = lockedSentence(holder, { folder: this.#terraform.folder, now: now() });
    throw CommandFailed.of('state-locked', 3, sentence, hints.again);
  }
}

/** Writes a cluster's Terraform configuration, and returns its folder. */
export async function writeConfiguration(
  { folder, synthesise }: Workspace,
  spec: ClusterSpec,
): Promise<string> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  return synthesise(spec, join(folder, 'terraform'));
}

function createTerraform(
  { cloud, account, folder: home, signals, still, onCall }: Workspace,
  folder: string,
  { notes, progress }: { readonly notes: LockRecord; readonly progress: Progress },
): Terraform {
  const inherited = commandVariables(cloud);
  const { binary, env } = findTerraform(inherited);
  const unnoted = new AbortController();
  return new Terraform({
    binary,
    folder,
    log: join(home, 'terraform.log'),
    env: { ...env, ...cloud.env },
    inherited,
    backend: cloud.backend,
    ...(cloud.kind === 'aws' && account !== undefined ? { account } : {}),
    onMessage: (message) => progress.hear(message),
    // Records the Terraform process, so that a lock that it leaves can later be proved stale. If recording fails, Terraform is
    // interrupted, and releases any lock that it has taken.
    onProcess: (pid, does) => void notes.add(pid, does).catch((error: unknown) => unnoted.abort(error)),
    onEnd: (how) => notes.ended(how),
    onCall,
    mayStart: still,
    signals: {
      leave: AbortSignal.any([signals.leave, unnoted.signal]),
      stop: AbortSignal.any([signals.stop, unnoted.signal]),
    },
  });
}
