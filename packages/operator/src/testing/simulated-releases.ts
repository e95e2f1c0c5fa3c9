import { done } from '@moult/rolling-upgrade';
import type { RunEvent, StrategyName } from '@moult/rolling-upgrade/internal';
import { Scenario, recreateVolumes } from '@moult/rolling-upgrade/simulator';
import { CommandFailed, type Finalization, requireCapability } from '@moult/service';
import { vi } from 'vitest';
import { create } from '../provisioned/rollout/create.js';
import { rollback, upgrade } from '../provisioned/rollout/operate.js';
import { replace } from '../provisioned/rollout/replace.js';
import type { DesiredDeployment } from '../provisioned/release/desired-deployment.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import * as terraform from '../provisioned/rollout/apply-stack.js';
import * as specs from '../provisioned/stack/choose-spec.js';
import * as secrets from '../provisioned/stack/ensure-secrets.js';
import { commandHints } from '../messages/command-hints.js';
import { controlRun } from '../rollout/control-run.js';
import { finalizeCluster } from '../rollout/finalize.js';
import { planCluster } from '../rollout/plan.js';
import { stateKey, terraformState } from './recorded-session.js';
import { readReleaseStatus } from './release-status.js';
import { SimulatedAccount, simulatedSettings } from './simulated-account.js';
import { toExitCode } from './to-exit-code.js';

const yes = (): Promise<boolean> => Promise.resolve(true);
const ignore = (): void => undefined;

const commands: Readonly<Record<string, (session: ClusterSession, args: string[]) => Promise<unknown>>> = {
  create: (session) => create(session),
  upgrade: (session) => upgrade(session),
  plan: async (session) => planCluster(await readProvisioned(session)),
  status: (session) => readReleaseStatus(session),
  rollback: (session) => rollback(session, yes),
  replace: (session, args) =>
    replace(
      session,
      { nodes: args.filter((one) => one !== '--rebuild'), rebuild: args.includes('--rebuild') },
      yes,
    ),
  finalize: async (session) => finalizeCluster(await readProvisioned(session), yes),
  resume: async (session) =>
    controlRun(await readProvisioned(session), { kind: 'resume', because: 'advice' }),
  abort: async (session) => controlRun(await readProvisioned(session), { kind: 'abort', because: 'advice' }),
};

/** The cluster and its service. */
export interface SimulatedSetup {
  readonly seed: number;
  readonly nodes: number;
  readonly strategy: StrategyName;
  /** The members that must be healthy for a rebuild. */
  readonly needs: 'all' | 'quorum';
  /** Whether the service can be rolled back once every member is upgraded. */
  readonly canDowngrade: boolean;
}

/** Runs command lines of the releases `infra-v1` and `infra-v2` on a simulated cluster, and confirms every prompt. */
export class SimulatedReleases {
  readonly scenario: Scenario;
  readonly account: SimulatedAccount;
  /** The version that the data is finalized to. */
  format = '1';
  /** Called when a run has passed a step, and before the service handles a request to finalize. */
  onStep: (step: string) => void = ignore;
  #applied = '1';
  #interrupt = new AbortController();
  readonly #setup: SimulatedSetup;

  constructor(setup: SimulatedSetup) {
    this.#setup = setup;
    this.scenario = new Scenario(setup);
    this.account = new SimulatedAccount(this.scenario);
    this.#fakeTerraform();
  }

  /** Stops the current command at once, as a second Ctrl-C does. */
  interrupt(): void {
    this.#interrupt.abort(CommandFailed.of('interrupted', 130, 'Interrupted.'));
  }

  /** Returns the printed lines, including those of a refusal. */
  async run(line: string, print: (text: string) => void = ignore): Promise<readonly string[]> {
    const [, release = '', name = '', ...args] = line.split(' ');
    const command = commands[name];
    if (command === undefined) throw new Error(`unexpected command: ${line}`);
    const { account } = this;
    const endless = account.beginCommand(line);
    this.#interrupt = new AbortController();
    const { signal } = this.#interrupt;
    const said: string[] = [];
    const session: ClusterSession = {
      ...account.session,
      config: {
        ...account.session.config,
        strategy: this.#setup.strategy as 'swap',
        settings: simulatedSettings,
      },
      release: this.buildRelease(release.slice(-1)),
      hints: commandHints(release, name, 'bin', { variables: {}, flags: {}, args }),
      interrupts: {
        ...account.session.interrupts,
        first: signal,
        readStopRequest: () => (signal.aborted ? 'now' : 'none'),
      },
      say: (text) => {
        said.push(text);
        print(text);
      },
      onEvent: (event: RunEvent) => {
        if (event.kind === 'recorded' && event.entry.fact.kind === 'step-passed')
          this.onStep(event.entry.fact.step);
      },
    };
    await Promise.race([toExitCode(session, command(session, args)), endless]).catch((error: unknown) => {
      if (!(error instanceof CommandFailed)) throw error;
      said.push(...error.sentences, ...(error.next === undefined ? [] : [`next: ${error.next}`]));
    });
    return said;
  }

  #fakeTerraform(): void {
    const { scenario, account } = this;
    const choose = ({ release }: ClusterSession) => {
      const { image, serviceVersion, strategy } = scenario.release(release.image.version);
      return {
        image: { image, serviceVersion },
        strategy,
        spec: {},
        changes: [],
        differs: [],
        partlyCreated: [],
        existing: account.describe(this.#applied),
      };
    };
    const apply = (session: ClusterSession): Promise<terraform.AppliedStack> => {
      const before = account.describe(this.#applied);
      this.#applied = session.release.image.version;
      account.store.objects.set(stateKey, terraformState(account.describe(this.#applied)));
      recreateVolumes(
        scenario,
        before.nodes.map(({ name }) => name),
      );
      scenario.world.time.pass(2 * scenario.world.profile.staleMs);
      return Promise.resolve({
        ...choose(session),
        before,
        description: account.describe(this.#applied),
        terraformCalls: 1,
        terraformMs: 0,
      });
    };
    vi.spyOn(terraform, 'applyStack').mockImplementation(apply);
    vi.spyOn(terraform, 'applyStackWithSecrets').mockImplementation(apply);
    vi.spyOn(terraform, 'planStack').mockImplementation((session) =>
      Promise.resolve(choose(session) as never),
    );
    vi.spyOn(specs, 'chooseSpec').mockImplementation((session) => Promise.resolve(choose(session) as never));
    vi.spyOn(specs, 'isLockedOut').mockResolvedValue(false);
    vi.spyOn(secrets, 'restoreSecrets').mockResolvedValue();
  }

  /** The release `infra-vN` of the version N. */
  buildRelease(version: string): DesiredDeployment {
    const { release } = this.account.session;
    const { access: _access, ...base } = release.service;
    delete base.keyValue;
    const { sharedSecret: _, ...provisioning } = requireCapability(base, 'provisioning');
    const { rules } = this.scenario;
    const wayBack: typeof rules.wayBack = (way) =>
      this.#setup.canDowngrade && this.format === '1' ? { kind: 'allowed' } : rules.wayBack(way);
    return {
      ...release,
      name: `infra-v${version}`,
      image: { name: 'kv', version },
      ...(version === '1' ? {} : { previous: this.buildRelease('1') }),
      service: {
        ...base,
        provisioning,
        rules: () => ({ ...rules, wayBack }),
        rebuild: { ...requireCapability(base, 'rebuild'), needs: this.#setup.needs },
        finalization: this.#buildFinalization(),
      },
    };
  }

  #buildFinalization(): Finalization {
    return {
      deadlineMs: 20_000,
      pending: ({ members }) =>
        this.format === '1' &&
        members.some(({ answer }) => answer.kind === 'answered' && answer.version === '2')
          ? { target: '2', change: 'raise the format', consequence: 'Version 1 cannot start.' }
          : null,
      apply: ({ nodes }, target) => {
        this.onStep('finalize');
        if (this.#interrupt.signal.aborted || !nodes.every((node) => this.scenario.world.service.isUp(node)))
          return Promise.reject(new Error('timeout'));
        this.format = target;
        return Promise.resolve(done());
      },
    };
  }
}
