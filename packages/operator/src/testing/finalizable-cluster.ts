import { done, type MemberAnswer } from '@moult/rolling-upgrade';
import type { Outcome, ObservedService } from '@moult/rolling-upgrade/internal';
import type { Finalization } from '@moult/service';
import { runRecordsOf } from '../adopted/with-adopted-lease.js';
import type { Confirm } from '../rollout/confirm-write-loss.js';
import { finalizeCluster } from '../rollout/finalize.js';
import type { ManagedCluster, Runner } from '../rollout/managed-cluster.js';
import { planRollout } from '../rollout/plan-rollout.js';
import { startRun } from '../rollout/run-rollout.js';
import { adoptedTarget } from '../adopted/adopted-target.js';
import { readFinalizations } from '../state/finalization-record.js';
import { type AdoptedScenario, adoptedScenario, managedOf } from './adopted-scenario.js';
import { adoptable } from './adopted-account.js';
import type { AwsAnswers } from './aws-clients.js';
import { toExitCode } from './to-exit-code.js';

/** The part of the test service that a test controls. */
interface TestService {
  /** The version that the data is finalized to. */
  format: string;
  /** The target version of every finalization request so far. */
  readonly requests: string[];
  /** Handles a finalization request. By default, the request succeeds. */
  onRequest: (target: string) => Promise<Outcome>;
  deadlineMs: number;
  /** Overrides of what the member `kv-2` reports; `silent` makes it unreachable. */
  fault: Partial<MemberAnswer> | 'silent';
  unsafe: ObservedService['unsafe'];
}

/** A simulated adopted cluster of a service whose upgrades need finalization. */
export interface FinalizableCluster extends AdoptedScenario {
  readonly service: TestService;
  /** Upgrades every node, and returns the new version. */
  upgrade(onEvent?: Runner['onEvent']): Promise<string>;
  finalize(confirm?: Confirm): Promise<number>;
  /** The kinds of the entries in the finalization journal. */
  journal(): Promise<readonly string[]>;
  /** The cluster as a new command reads it. */
  read(): Promise<ManagedCluster>;
}

/** Three nodes on the first version, with nothing to finalize. */
export async function finalizableCluster(answers: AwsAnswers = {}): Promise<FinalizableCluster> {
  const world = await adoptedScenario('', answers);
  const { scenario } = world;
  const { account, cluster, opened } = world.session;
  const service: TestService = {
    format: scenario.release('1').serviceVersion,
    requests: [],
    onRequest: (target) => {
      service.format = target;
      return Promise.resolve(done());
    },
    deadlineMs: 300_000,
    fault: {},
    unsafe: [],
  };
  const definition = { ...adoptable.etcd, finalization: finalizationOf(service) };
  const observe = async (nodes: readonly string[]): Promise<ObservedService> =>
    withFaults(await opened.observationPorts.driver.look(nodes), service);
  const session = {
    account: { ...account, services: [{ name: cluster.service, load: () => Promise.resolve(definition) }] },
    cluster,
    opened: {
      ...opened,
      observationPorts: { ...opened.observationPorts, driver: { look: observe } },
      connection: { ...opened.connection, nodes: cluster.nodes.map(({ name }) => name) },
    },
  };
  const read = (): Promise<ManagedCluster> => managedOf(session);
  return {
    ...world,
    session,
    service,
    read,
    upgrade: async (onEvent) => {
      const { image, serviceVersion } = scenario.release('2');
      const managed = await read();
      const { last } = managed;
      const target = adoptedTarget(session, { image, serviceVersion });
      const planned = await planRollout(target, { intent: 'upgrade', last });
      if (planned.kind !== 'planned') throw new Error('nothing was planned');
      const runner = { ...managed.runner, report: 'off', onEvent } as const;
      await startRun({ ...managed, runner }.forCommand('upgrade'), { target, planned, last });
      return serviceVersion;
    },
    finalize: async (confirm = () => Promise.resolve(true)) =>
      toExitCode(account, finalizeCluster(await read(), confirm)),
    journal: async () =>
      (await readFinalizations(runRecordsOf(account, cluster))).entries.map(({ kind }) => kind),
  };
}

function finalizationOf(service: TestService): Finalization {
  return {
    get deadlineMs() {
      return service.deadlineMs;
    },
    pending: ({ members }) => {
      const versions = members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : []));
      const target = versions.sort().at(-1) ?? service.format;
      if (target === service.format) return null;
      return {
        target,
        change: 'raise the data format',
        consequence: 'The old version cannot start afterwards.',
      };
    },
    apply: (_, target) => {
      service.requests.push(target);
      return service.onRequest(target);
    },
  };
}

function withFaults(seen: ObservedService, { fault, unsafe }: TestService): ObservedService {
  const members = seen.members.map((member) => {
    if (member.node !== 'kv-2' || member.answer.kind === 'silent') return member;
    const silence = { kind: 'silent', because: 'timeout' } as const;
    return { ...member, answer: fault === 'silent' ? silence : { ...member.answer, ...fault } };
  });
  return { ...seen, members, unsafe };
}
