import type { Hands, Scenario } from '@moult/rolling-upgrade/simulator';
import { CommandFailed } from '@moult/service';
import { vi } from 'vitest';
import * as clocks from '../../account/runner-clock.js';
import type { AdoptedSession } from '../../adopted/adopted-session.js';
import { runRecordsOf } from '../../adopted/with-adopted-lease.js';
import { abortCommand } from '../../commands/abort/index.js';
import { ClusterError, type ClusterStatus } from '../../commands/api.js';
import { type Caller, execute, type Execution } from '../../commands/execute.js';
import { pauseCommand } from '../../commands/pause/index.js';
import { restartCommand } from '../../commands/restart/index.js';
import { resumeCommand } from '../../commands/resume/index.js';
import { rollbackCommand } from '../../commands/rollback/index.js';
import { statusCommand } from '../../commands/status/index.js';
import { upgradeCommand } from '../../commands/upgrade/index.js';
import { onAbort } from '../../messages/interrupts.js';
import * as reports from '../../rollout/report/write-report.js';
import { journalOf } from '../../state/current-run.js';
import type { AdoptedScenario } from '../adopted-scenario.js';
import { maxCalls, simulatedSettings } from '../simulated-account.js';
import { simulateAdoption, type SimulatedAdoption } from '../simulated-adoption.js';
import { callAdopted } from '../simulated-callers.js';
import { type CommandEnd, formatStep } from '../simulated-operator.js';
import { createTestFrontend } from '../test-frontend.js';

const request = { because: 'advice', writes: false };

const commands: Readonly<Record<string, (caller: Caller, more: object) => Promise<Execution<unknown>>>> = {
  upgrade: (caller, more) =>
    execute(upgradeCommand, { ...request, image: 'ami-2', serviceVersion: '2', ...more }, caller),
  restart: (caller, more) => execute(restartCommand, { ...request, ...more }, caller),
  rollback: (caller) => execute(rollbackCommand, request, caller),
  pause: (caller) => execute(pauseCommand, request, caller),
  resume: (caller) => execute(resumeCommand, request, caller),
  abort: (caller) => execute(abortCommand, request, caller),
  status: (caller) => execute(statusCommand, {}, caller),
};

/** Runs whole commands on a simulated adopted cluster of version 1. Every upgrade is to `ami-2`. */
export class AdoptedOperator {
  readonly scenario: Scenario;
  /** `hands` are the simulator's ports for the current command. */
  readonly account: { hands: Hands; readonly store: AdoptedScenario['store'] };
  /** Called when a run has passed a step. */
  onStep: (step: string) => void = () => undefined;
  settings: typeof simulatedSettings = simulatedSettings;
  readonly world: SimulatedAdoption;
  #interrupt = new AbortController();
  #holders = 0;

  private constructor(world: SimulatedAdoption) {
    this.world = world;
    this.scenario = world.scenario;
    this.account = { hands: world.scenario.hands(), store: world.store };
    vi.spyOn(clocks, 'runnerClock').mockImplementation(() => this.account.hands.ports.clock);
  }

  static async create(): Promise<AdoptedOperator> {
    vi.spyOn(reports, 'writeReport').mockResolvedValue('report: none');
    return new AdoptedOperator(await simulateAdoption());
  }

  /** Stops the current command at once, as a second Ctrl-C does. */
  interrupt(): void {
    this.#interrupt.abort(CommandFailed.of('interrupted', 130, 'Interrupted.'));
  }

  /** Repairs every machine as its owner would. Returns false if an instance is terminated, because only a new adoption cures that. */
  decide(): boolean {
    const { world } = this.scenario;
    const machines = [...world.cloud.machines.values()];
    if (machines.some(({ state }) => state === 'terminated')) return false;
    for (const disk of world.cloud.disks.values()) disk.damage = undefined;
    for (const machine of machines) {
      [machine.lost, machine.isCrashing] = [false, false];
      if (!world.service.isUp(machine.node)) world.boot(machine);
    }
    return true;
  }

  /** Runs a command line without the program and the cluster's name. `more` are the options of an upgrade or a restart. */
  async run(line: string, more: object = {}): Promise<CommandEnd> {
    const command = commands[line.split(' ')[0] ?? ''];
    if (command === undefined) throw new Error(`unexpected command: ${line}`);
    this.scenario.world.time.pass(5_000);
    const hands = this.scenario.hands({ killAt: { touch: maxCalls, when: 'before' } });
    [this.account.hands, this.#interrupt] = [hands, new AbortController()];
    const lines: string[] = [];
    const endless = hands.killed.then(() =>
      Promise.reject(new Error(`${line} does not end: ${lines.at(-1) ?? ''}`)),
    );
    try {
      const { result, next } = await Promise.race([command(this.#createCaller(lines), more), endless]);
      const status = line === 'status' ? { status: result as ClusterStatus } : {};
      return { exitCode: 0, reasons: [], next: formatStep(next), said: lines.join('\n'), ...status };
    } catch (error) {
      if (hands.nextCall === 'killed') return { exitCode: 137, reasons: [], next: null, said: '' };
      if (!(error instanceof ClusterError)) throw error;
      if (error.reasons.includes('unexpected-error')) throw error.cause;
      const { exitCode, reasons, next, message } = error;
      return { exitCode, reasons, next: formatStep(next), said: [...lines, message].join('\n') };
    }
  }

  #createCaller(lines: string[]): Caller {
    const { account, cluster, opened } = this.world.session;
    const [{ ports }, { signal }] = [this.account.hands, this.#interrupt];
    const say = (line: string): void => void lines.push(line);
    const interrupts = {
      ...onAbort(signal),
      readStopRequest: () => (signal.aborted ? 'now' : 'none'),
    } as const;
    const holder = `operator-${String((this.#holders += 1))}`;
    const session: AdoptedSession = {
      cluster,
      account: { ...account, say, holder, interrupts, settings: this.settings },
      opened: {
        ...opened,
        observationPorts: ports,
        ports: (run) => ({ ...ports, journal: journalOf(runRecordsOf(account, cluster), run) }),
      },
    };
    const frontend = createTestFrontend({
      folder: account.folder,
      say,
      onEvent: (event) => {
        if (event.kind === 'recorded' && event.entry.fact.kind === 'step-passed')
          this.onStep(event.entry.fact.step);
      },
    });
    return { ...callAdopted({ ...this.world, session }), openFrontend: () => frontend };
  }
}
