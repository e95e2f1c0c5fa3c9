import { Scenario, simRules } from '@moult/rolling-upgrade/simulator';
import type { ServiceRules } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { vi } from 'vitest';
import {
  ClusterError,
  type ClusterStatus,
  type FinalizeOptions,
  type LossOptions,
  type RolloutOptions,
  type NextStep,
  type RenewalMode,
} from '../commands/api.js';
import { type ClusterCommands, createClusterCommands, type ClusterCaller } from '../commands/cluster.js';
import type { CheckOptions } from '../account/settings/define-cluster.js';
import type { DefinedCluster } from '../locate/defined-cluster.js';
import { type Deployed, releaseName } from '../state/deployment-record.js';
import { definedHints } from '../locate/hints.js';
import type { ResolvedCluster } from '../definition/resolved.js';
import { locateByDefinition } from '../locate/by-definition.js';
import type { Frontend } from '../messages/frontend.js';
import { onAbort } from '../messages/interrupts.js';
import * as sessions from '../provisioned/session/open-session.js';
import * as reports from '../rollout/report/write-report.js';
import { definedConsul } from './defined-consul.js';
import { resolved } from './definitions.js';
import { SimulatedAccount, simulatedSettings } from './simulated-account.js';
import { SimulatedService } from './simulated-service.js';
import { SimulatedTerraform } from './simulated-terraform.js';
import { createTestFrontend } from './test-frontend.js';

/** How a command ended. */
export interface CommandEnd {
  readonly exitCode: number;
  readonly reasons: readonly string[];
  /** The advised command with its arguments, such as `replace kv-2`. */
  readonly next: string | null;
  /** The printed lines, and the error's message. */
  readonly said: string;
  readonly status?: ClusterStatus;
  /** The method's result. */
  readonly result?: unknown;
}

const quiet = { writes: false };

/** Parses `--accept-loss=NAMES` and `--accept-downtime=NAMES`. */
function parseLosses(args: readonly string[]): LossOptions & Pick<RolloutOptions, 'acceptDowntime'> {
  const parse = (flag: string): readonly string[] | undefined =>
    args
      .find((one) => one.startsWith(`${flag}=`))
      ?.replace(/.*=/, '')
      .split(',');
  return { acceptLoss: parse('--accept-loss'), acceptDowntime: parse('--accept-downtime') };
}

function parseDecline(args: readonly string[]): FinalizeOptions {
  return args.includes('--no-backup') ? { backup: false } : {};
}

const methods: Readonly<Record<string, (cluster: ClusterCommands, args: string[]) => Promise<unknown>>> = {
  plan: (cluster, args) => cluster.plan(parseLosses(args)),
  apply: (cluster, args) =>
    // oxlint-disable-next-line prefer-spread -- This is the command, not Function.prototype.apply.
    cluster.apply(undefined, {
      ...quiet,
      ...parseLosses(args),
      backup: args.includes('--backup') || parseDecline(args).backup,
    }),
  rollback: (cluster, args) => cluster.rollback({ ...quiet, ...parseLosses(args) }),
  repair: (cluster, args) =>
    cluster.repair({ ...quiet, ...parseLosses(args), auto: args.includes('--auto') }),
  replace: (cluster, args) =>
    cluster.replace(
      args.filter((one) => !one.startsWith('--')),
      { ...quiet, ...parseLosses(args), rebuild: args.includes('--rebuild') },
    ),
  restart: (cluster, args) =>
    cluster.restart(
      args.filter((one) => !one.startsWith('--')),
      { ...quiet, ...parseLosses(args), reboot: args.includes('--reboot') },
    ),
  switchover: (cluster, args) =>
    cluster.switchover(
      args.find((one) => !one.startsWith('--')),
      parseLosses(args),
    ),
  finalize: (cluster, args) => cluster.finalize(parseDecline(args)),
  'renew-certificates': (cluster, [flag = '--renew', ...args]) =>
    cluster.renewCertificates(flag.slice(2) as RenewalMode, { ...quiet, ...parseLosses(args) }),
  pause: (cluster) => cluster.pause('advice'),
  resume: (cluster, args) => cluster.resume('advice', { ...quiet, ...parseLosses(args) }),
  abort: (cluster) => cluster.abort('advice', quiet),
  status: (cluster) => cluster.status(),
  journal: (cluster) => cluster.journal(),
  outputs: (cluster) => cluster.outputs(),
  access: (cluster) => cluster.enableAuthentication(),
  backup: (cluster, [verb]) => (verb === 'list' ? cluster.listBackups() : cluster.backup()),
  restore: (cluster, [flag]) => (flag === '--abandon' ? cluster.abandonRestore() : cluster.restore()),
};

/** Runs the commands of `Cluster`, with all their guards, on a simulated cluster of a definition. It confirms every prompt. */
export class SimulatedOperator {
  readonly scenario: Scenario;
  readonly account: SimulatedAccount;
  readonly service: SimulatedService;
  readonly terraform: SimulatedTerraform;
  /** The definition in the working tree. The version N has the image `ami-N`. */
  definition: ResolvedCluster;
  checks: CheckOptions | undefined;
  /** The SSH route. Default: direct. */
  via: string | undefined;
  /** Called when a run has passed a step, and before each of the service's own steps. */
  onStep: (step: string) => void = () => undefined;
  /** Called once, while the next confirmation prompt is open. */
  onPrompt: (() => Promise<unknown>) | undefined;
  /** The confirmation prompts so far. */
  readonly prompts: string[] = [];
  /** The engine's settings in the definition. */
  settings: typeof simulatedSettings = simulatedSettings;
  #interrupt = new AbortController();
  #holders = 0;

  /** Creates a healthy cluster of version 1. `mostNodes` is the largest size that it can have. */
  constructor(nodes = 3, mostNodes: number = nodes, rules: ServiceRules = simRules()) {
    this.scenario = new Scenario({ seed: 1, nodes: mostNodes, established: nodes, rules });
    const service = { name: 'consul', version: '1', settings: {} };
    this.definition = resolved('1', {
      name: 'consul',
      service,
      nodes,
      clients: 'none',
      authentication: false,
    });
    const current: Deployed = { definition: this.definition, imageId: 'ami-1' };
    this.account = new SimulatedAccount(this.scenario, releaseName(current));
    this.terraform = new SimulatedTerraform(this.scenario, this.account, nodes);
    this.service = new SimulatedService(this.scenario, (step) => {
      this.onStep(step);
      this.#interrupt.signal.throwIfAborted();
      return this.account.hands.touch(0, () => undefined);
    });
    const record = { version: 1, current, previous: null, direction: 'forward' };
    this.account.store.objects.set('moult/prod/consul/definition.json', JSON.stringify(record));
    vi.spyOn(reports, 'writeReport').mockResolvedValue('report: none');
    vi.spyOn(sessions, 'openSession').mockImplementation((options) =>
      Promise.resolve({
        ...this.account.session,
        ...options,
        account: '111111111111',
        holder: `operator-${String((this.#holders += 1))}`,
        now: () => new Date(this.scenario.world.time.now),
        [Symbol.asyncDispose]: () => Promise.resolve(),
      }),
    );
  }

  /** Edits the definition in the working tree. */
  edit({ version, ...changes }: Partial<ResolvedCluster> & { readonly version?: string }): void {
    const service = { ...this.definition.service, ...(version === undefined ? {} : { version }) };
    this.definition = { ...this.definition, ...changes, service };
  }

  /** Stops the current command at once, as a second Ctrl-C does. */
  interrupt(): void {
    this.#interrupt.abort(CommandFailed.of('interrupted', 130, 'Interrupted.'));
  }

  /** Runs a command line without the program and the environment, such as `replace kv-1 --rebuild`. */
  async run(line: string): Promise<CommandEnd> {
    const [name = '', ...args] = line.split(' ');
    const method = methods[name];
    if (method === undefined) throw new Error(`unexpected command: ${line}`);
    const endless = this.account.beginCommand(line);
    this.#interrupt = new AbortController();
    const lines: string[] = [];
    try {
      const result = await Promise.race([
        method(createClusterCommands(this.createCaller(lines)), args),
        endless,
      ]);
      const status = name === 'status' ? (result as ClusterStatus) : undefined;
      return {
        exitCode: 0,
        result,
        reasons: [],
        next: formatStep(status === undefined ? findPrintedStep(lines) : status.next),
        said: lines.join('\n'),
        ...(status && { status }),
      };
    } catch (error) {
      if (this.account.hands.nextCall === 'killed')
        return { exitCode: 137, reasons: [], next: null, said: lines.join('\n') };
      if (!(error instanceof ClusterError)) throw error;
      if (error.reasons.includes('unexpected-error')) throw error.cause;
      const { exitCode, reasons, next, message } = error;
      return { exitCode, reasons, next: formatStep(next), said: [...lines, message].join('\n') };
    }
  }

  /** The caller of a command, which collects its printed lines. */
  createCaller(lines: string[] = []): ClusterCaller {
    const { cloud, lifetime } = this.account.session;
    const throwaway = { cloud, lifetime, auth: { kind: 'agent', socket: '/nowhere' } } as const;
    return {
      name: 'consul',
      environment: 'prod',
      locate: (_, words) => Promise.resolve(locateByDefinition(this.#load(words), throwaway)),
      openFrontend: () => this.#openFrontend(lines),
      confirm: (question) => this.#confirm(question),
    };
  }

  async #confirm(question: string): Promise<boolean> {
    this.prompts.push(question);
    const [meanwhile, interrupt, { hands }] = [this.onPrompt, this.#interrupt, this.account];
    this.onPrompt = undefined;
    await meanwhile?.();
    [this.#interrupt, this.account.hands] = [interrupt, hands];
    return true;
  }

  #load(args: readonly string[]): DefinedCluster {
    const base = definedConsul(this.definition, this.account.session.folder);
    const invocation = { ...base.invocation, args };
    return {
      ...base,
      invocation,
      access: {
        ...base.access,
        rollout: this.settings,
        ...(this.checks && { checks: this.checks }),
        ...(this.via !== undefined && { via: this.via }),
      },
      requireRehearsal: false,
      pinned: base.pinned && { ...base.pinned, imageId: `ami-${this.definition.service.version}` },
      service: this.service.definition,
      hints: definedHints(invocation, { cluster: 'consul', environment: 'prod' }),
    };
  }

  #openFrontend(lines: string[]): Frontend {
    const { signal } = this.#interrupt;
    return {
      ...createTestFrontend(),
      say: (line) => void lines.push(line),
      onEvent: (event) => {
        if (event.kind === 'recorded' && event.entry.fact.kind === 'step-passed')
          this.onStep(event.entry.fact.step);
      },
      openInterrupts: () => ({
        ...onAbort(signal),
        readStopRequest: () => (signal.aborted ? 'now' : 'none'),
      }),
    };
  }
}

/** The next command that a successful command has printed. */
function findPrintedStep(lines: readonly string[]): Pick<NextStep, 'args' | 'command' | 'text'> | null {
  const [text, command, args] =
    /^next: npx moult (\S+) prod --cluster consul(.*)/m.exec(lines.join('\n')) ?? [];
  if (text === undefined || command === undefined) return null;
  return { text, command, args: args?.match(/[^ "]+/g) ?? [] };
}

/** Turns an advised step into the command line that a simulated operator runs. */
export function formatStep(step: Pick<NextStep, 'args' | 'command' | 'text'> | null): string | null {
  if (step === null) return null;
  const args = step.args.filter((one) => !/^(--because|--no-writes$|…$)/.test(one));
  return step.command === null ? step.text : [step.command, ...args].join(' ');
}
