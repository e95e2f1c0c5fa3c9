import { done, type MemberAnswer, type ServiceDriver } from '@moult/rolling-upgrade';
import type { Outcome, ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, ServiceDefinition } from '@moult/service';
import type { SwitchoverResult } from '../commands/api.js';
import type { OperationScope } from '../state/with-operation.js';
import { onAbort } from '../messages/interrupts.js';
import { assignCommand } from '../provisioned/session/admit-session.js';
import { runnerOf } from '../provisioned/session/cluster-session.js';
import type { Confirm } from '../rollout/confirm-write-loss.js';
import { switchOver } from '../rollout/switchover/switch-over.js';
import { recordedSession } from './recorded-session.js';
import { toExitCode } from './to-exit-code.js';

const nodes = ['kv-1', 'kv-2', 'kv-3'];

/** Overrides of what members report, by node. `silent` makes one unreachable. */
export type Faults = Record<string, Partial<MemberAnswer> | 'silent'>;

/** An observation of three members that are healthy and have the same data, apart from `faults`. */
export function buildObservedService(leader: string | null, faults: Faults = {}): ObservedService {
  const healthy = { healthy: true, version: '1', leader, voters: nodes, appliedIndex: 1_000, digest: 'same' };
  const members = nodes.map((node) => {
    const fault = faults[node];
    const answer =
      fault === 'silent'
        ? ({ kind: 'silent', because: 'timeout' } as const)
        : ({ kind: 'answered', sentinel: 'unread', ...healthy, ...fault } as const);
    return { node, at: 0, answer };
  });
  return { members, guard: { kind: 'not-needed' }, unsafe: [] };
}

/** Three members whose reports and responses a test controls, on a simulated clock. `kv-1` leads at first. */
export class SwitchingCluster {
  leader: string | null = 'kv-1';
  faults: Faults = {};
  /** The simulated time (ms). */
  now = 0;
  /** Called after each pause. */
  onPause: () => void = () => undefined;
  /** Handles a request. By default, the candidate leads at once. */
  onRequest: (to: string) => Outcome | Promise<Outcome> = (to) => {
    this.leader = to;
    return done();
  };
  checkImage: ServiceDriver['checkImage'];
  checks: unknown;
  result: SwitchoverResult | undefined;
  /** The candidate of each request so far. */
  readonly requests: string[] = [];
  readonly said: string[] = [];
  readonly interrupt: AbortController = new AbortController();
  readonly #session = recordedSession({}).session;
  readonly scope: OperationScope = assignCommand(this.#session, 'switchover').operations;

  /** Runs the command. By default, its prompt is confirmed. */
  switchOver(node?: string, confirm: Confirm = () => Promise.resolve(true)): Promise<number> {
    const sleep = (ms: number): Promise<void> => {
      this.now += ms;
      this.onPause();
      return Promise.resolve();
    };
    const runner = runnerOf({
      ...this.#session,
      checks: this.checks,
      say: (line) => void this.said.push(line),
      interrupts: onAbort(this.interrupt.signal),
    });
    const cluster = {
      runner,
      scope: this.scope,
      service: this.#buildService(),
      connection: { nodes } as unknown as ClusterConnection,
      clock: { now: () => this.now, sleep },
      observe: () => Promise.resolve(buildObservedService(this.leader, this.faults)),
    };
    return toExitCode(
      runner,
      switchOver(cluster, { node, confirm }).then((result) => (this.result = result)),
    );
  }

  #buildService(): ServiceDefinition {
    const { service } = this.#session.release;
    const base = service.rules(buildObservedService(null), '');
    const rules = { ...base, traits: { ...base.traits, leadership: 'transfer' } } as const;
    const transferLeadership = async (_from: string, to: string): Promise<Outcome> => {
      this.requests.push(to);
      return this.onRequest(to);
    };
    const driver = { rules, transferLeadership, checkImage: this.checkImage } as unknown as ServiceDriver;
    return { ...service, rules: () => rules, driver: () => driver };
  }
}
