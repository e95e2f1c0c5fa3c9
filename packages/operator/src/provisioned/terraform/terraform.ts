import { dirname, join } from 'node:path';
import { withLoginProcess } from '@moult/aws/internal';
import { spanText } from '@moult/rolling-upgrade/internal';
import { bindAccount } from './bind-account.js';
import { deadlines, type TerraformWork } from './deadlines.js';
import { differencesIn } from './differences.js';
import { buildEnvironment } from './environment.js';
import { explain } from './explain.js';
import { explainUnusable } from './find-terraform.js';
import { InitNote } from './init-note.js';
import { type LoggedEnd, type LoggedProcess, runLogged } from './logged-process.js';
import {
  type Diagnostic,
  diagnosticsOf,
  plain,
  plainError,
  type PlannedChange,
  readMessage,
  type TerraformMessage,
} from './messages.js';
import { initialiseWithCache } from './provider-cache.js';
import type { TerraformSettings } from './settings.js';
import { recordVerifiedProviders, selectVerifiedProviders } from './verified-providers.js';

/** A failure of Terraform. The message is one sentence, and `advice` is the next step. */
export class TerraformFailed extends Error {
  override readonly name = 'TerraformFailed';
  readonly advice: string;
  readonly diagnostics: readonly Diagnostic[];
  readonly log: string;

  constructor(diagnostics: readonly Diagnostic[], log: string) {
    const { sentence, advice } = explain(diagnostics, log);
    super(sentence);
    this.advice = advice;
    this.diagnostics = diagnostics;
    this.log = log;
  }
}

/** A saved plan and what it would do. */
export interface SavedPlan {
  readonly file: string;
  /** The planned changes, without reads and no-ops. Empty if there is nothing to do. */
  readonly changes: readonly PlannedChange[];
  /** The outputs that would change, even if no resource does. */
  readonly outputs: readonly string[];
}

/** Name of the file that a plan is saved in, beside the configuration. */
export const planFile = 'tfplan';

/** Commands that do not lock the state. A lock observed while they run belongs to another process. */
const lockless: ReadonlySet<string> = new Set(['init', 'force-unlock', 'show']);

/** Terraform in one folder. Each call starts the AWS provider, which takes seconds: `calls` says how many there were. */
export class Terraform {
  readonly #settings: TerraformSettings;
  #calls = 0;
  #workedMs = 0;
  /** Runs the `init` that was skipped because its inputs were unchanged, in case the next command needs it. Cleared after that command. */
  #initialiseAgain: (() => Promise<void>) | undefined;

  constructor(settings: TerraformSettings) {
    this.#settings = settings;
  }

  /** How often terraform was started. */
  get calls(): number {
    return this.#calls;
  }

  /** How long terraform ran in all, in milliseconds. */
  get workedMs(): number {
    return this.#workedMs;
  }

  /** Folder that holds the configuration. */
  get folder(): string {
    return this.#settings.folder;
  }

  /** Initialises the folder, unless it was already initialised with the same inputs. */
  async init(): Promise<void> {
    await bindAccount(this.#settings.folder, this.#settings.account ?? null);
    const args = ['-input=false', '-reconfigure', ...this.#backend()];
    const initialise = (): Promise<void> =>
      this.#runInit((cached) => this.#run('init', [...args, ...cached]));
    if (await new InitNote(this.#settings).isCurrent()) this.#initialiseAgain = initialise;
    else await initialise();
  }

  /** Runs `work`. If Terraform asks for the skipped `init`, for example after a provider was removed, initialises and retries. */
  async #runInitialised<Value>(work: () => Promise<Value>): Promise<Value> {
    const again = this.#initialiseAgain;
    this.#initialiseAgain = undefined;
    try {
      return await work();
    } catch (error) {
      if (again === undefined || !(error instanceof TerraformFailed) || !asksForInit(error)) throw error;
      await again();
      return await work();
    }
  }

  /** Initialises the folder, and migrates the state to the configured backend. */
  async migrate(): Promise<void> {
    await bindAccount(this.#settings.folder, this.#settings.account ?? null);
    // Runs without `-json`, which `terraform init -migrate-state` does not support.
    const args = ['-no-color', '-input=false', '-migrate-state', '-force-copy', ...this.#backend()];
    await this.#runInit((cached) => this.#runPlain('init', ['init', ...args, ...cached]));
  }

  /** Runs `terraform init` with the provider cache. If it fails because Terraform is missing or too old, the error says so. */
  async #runInit(work: (cached: readonly string[]) => Promise<unknown>): Promise<void> {
    const env = buildEnvironment(this.#settings);
    try {
      await initialiseWithCache({ ...this.#settings, env }, work);
    } catch (error) {
      if (!(error instanceof TerraformFailed)) throw error;
      const unfit = await explainUnusable(this.#settings.binary, env);
      throw unfit === null ? error : this.#failed(plain(unfit));
    }
    await recordVerifiedProviders(this.folder, env);
    await new InitNote(this.#settings).write();
  }

  /** Plans and saves the plan, so that what is shown and what is applied are the same. */
  async plan(options: { readonly destroy?: boolean } = {}): Promise<SavedPlan> {
    const destroy = options.destroy === true ? ['-destroy'] : [];
    const args = ['-input=false', `-out=${planFile}`, ...destroy];
    const messages = await this.#runInitialised(() => this.#run('plan', args));
    const changes = messages.flatMap((message) => (message.kind === 'planned' ? [message.change] : []));
    return {
      file: planFile,
      changes: changes.filter(({ action }) => action !== 'noop' && action !== 'read'),
      outputs: messages.flatMap((message) => (message.kind === 'outputs' ? message.changed : [])),
    };
  }

  /** Adds the attribute differences of in-place updates, which the plan's messages omit. */
  async explained(plan: SavedPlan): Promise<SavedPlan> {
    const updated = plan.changes.filter(({ action }) => action === 'update').map(({ address }) => address);
    if (updated.length === 0) return plan;
    const { readDifferences } = await import('./plan-file.js');
    const differences =
      (await readDifferences(join(this.folder, plan.file), updated)) ?? (await this.#showDifferences(plan));
    return {
      ...plan,
      changes: plan.changes.map((change) => {
        const own = differences.get(change.address);
        return own === undefined ? change : { ...change, differences: own };
      }),
    };
  }

  async #showDifferences({ file }: SavedPlan): Promise<ReturnType<typeof differencesIn>> {
    const lines = await this.#runPlain('plan', ['show', '-json', '-no-color', file]);
    return differencesIn(lines.find((line) => line.startsWith('{')) ?? '{}');
  }

  async apply(plan: SavedPlan): Promise<void> {
    await this.#run('apply', ['-input=false', plan.file]);
  }

  /** Removes the lock of a holder that is known to be dead. */
  async unlock(lockId: string): Promise<void> {
    await this.#runPlain('record', ['force-unlock', '-force', '-no-color', lockId]);
  }

  /** Keeps resources that Terraform would replace because their creation was interrupted. */
  async untaint(addresses: readonly string[]): Promise<void> {
    for (const address of addresses)
      await this.#runInitialised(() => this.#runPlain('record', ['untaint', '-no-color', address]));
  }

  /** Removes resources from Terraform's state without deleting them in AWS. */
  async forget(addresses: readonly string[]): Promise<void> {
    if (addresses.length > 0) await this.#runPlain('record', ['state', 'rm', '-no-color', ...addresses]);
  }

  #backend(): readonly string[] {
    return this.#settings.backend.map((setting) => `-backend-config=${setting}`);
  }

  /** Runs a command without streamed JSON and returns its output. Most write the state, so only the `stop` signal interrupts them. */
  async #runPlain(work: TerraformWork, args: readonly string[]): Promise<readonly string[]> {
    const lines: string[] = [];
    const onLine = (line: string): void => void lines.push(line);
    const failure = await this.#start(work, args, { signal: this.#settings.signals.stop, onLine });
    if (failure !== null) throw this.#failed(plainError(lines.join('\n') || failure));
    return lines;
  }

  async #run(work: 'init' | 'plan' | 'apply', args: readonly string[]): Promise<TerraformMessage[]> {
    const { onMessage, signals } = this.#settings;
    const messages: TerraformMessage[] = [];
    const failure = await this.#start(work, [work, '-json', '-no-color', ...args], {
      signal: work === 'apply' ? signals.stop : signals.leave,
      onLine: (line) => {
        const message = readMessage(line);
        messages.push(message);
        onMessage(message);
      },
    });
    if (failure !== null) throw this.#failed(...diagnosticsOf(messages, failure));
    return messages;
  }

  /** Runs one Terraform process. Returns the reason for a failure, or null on success. Throws if Terraform was stopped. */
  async #start(
    work: TerraformWork,
    args: readonly string[],
    how: Pick<LoggedProcess, 'signal' | 'onLine'>,
  ): Promise<string | null> {
    const { binary, folder, log, graceMs, onProcess, onEnd, onCall, mayStart } = this.#settings;
    const [command = ''] = args;
    const env = buildEnvironment(this.#settings);
    const verified = work === 'init' ? {} : await selectVerifiedProviders(folder, env);
    await mayStart?.();
    if (how.signal.aborted) throw new DOMException('terraform was not started', 'AbortError');
    this.#calls += 1;
    const began = performance.now();
    const from = Date.now();
    const ended = await runLogged({
      ...how,
      command: [binary, ...args],
      folder,
      log,
      env: await withLoginProcess({ ...env, ...verified }, dirname(log)),
      ...(graceMs === undefined ? {} : { graceMs }),
      deadlineMs: this.#deadlineOf(work),
      onStart: (pid) => onProcess?.(pid, lockless.has(command) ? 'takes-none' : 'takes-lock'),
    });
    onEnd?.(isKilled(ended) ? 'killed' : 'by-itself');
    this.#workedMs += performance.now() - began;
    onCall?.({ command, from, to: Date.now(), outcome: ended.kind === 'ended' ? 'succeeded' : 'failed' });
    return this.#judged(work, ended, how.signal);
  }

  #judged(work: TerraformWork, ended: LoggedEnd, signal: AbortSignal): string | null {
    switch (ended.kind) {
      case 'ended':
        return null;
      case 'failed':
        return ended.because;
      case 'cancelled':
        throw new DOMException(`terraform was interrupted; ${hasSaved}`, 'AbortError');
      case 'overdue': {
        const late = `${work} did not finish within ${spanText(this.#deadlineOf(work))} and was`;
        throw this.#failed(
          plain(ended.by === 'kill' ? `${late} killed; ${keepsLock}` : `${late} interrupted; ${hasSaved}`),
        );
      }
      case 'killed':
        if (!signal.aborted) throw this.#failed(plain(`it was killed before it finished; ${keepsLock}`));
        throw new DOMException(`terraform did not exit and was killed; ${keepsLock}`, 'AbortError');
    }
  }

  #deadlineOf(work: TerraformWork): number {
    return this.#settings.deadlines?.[work] ?? deadlines[work];
  }

  #failed(...diagnostics: readonly Diagnostic[]): TerraformFailed {
    return new TerraformFailed(diagnostics, this.#settings.log);
  }
}

function asksForInit({ diagnostics }: TerraformFailed): boolean {
  return diagnostics.some(({ summary, detail }) => `${summary} ${detail}`.includes('terraform init'));
}

function isKilled(ended: LoggedEnd): boolean {
  return ended.kind === 'killed' || (ended.kind === 'overdue' && ended.by === 'kill');
}

const hasSaved = 'it has saved its state and released its lock';
const keepsLock = 'its lock remains, and the next command removes it';
