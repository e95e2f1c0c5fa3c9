import type { Ports } from '@moult/rolling-upgrade';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import type { AdoptedSession } from '../adopted/adopted-session.js';
import { type AdoptedOptions, readManagedAdopted } from '../adopted/managed-adopted.js';
import { runRecordsOf } from '../adopted/with-adopted-lease.js';
import { journalOf } from '../state/current-run.js';
import type { ManagedCluster } from '../rollout/managed-cluster.js';
import { adoptedAccount } from './adopted-account.js';
import type { AwsAnswers } from './aws-clients.js';
import { type RecordedSession, recordedSession } from './recorded-session.js';
import { instances } from './test-session.js';

/** A simulated adopted cluster. */
export interface AdoptedScenario {
  readonly scenario: Scenario;
  readonly session: AdoptedSession;
  readonly store: RecordedSession['store'];
  /** The lines that commands printed. */
  readonly lines: readonly string[];
  /** The instances whose service a run has stopped. */
  readonly stopped: readonly string[];
}

/** Three simulated nodes with this user data, whose runs are recorded in a state bucket in memory. */
export async function adoptedScenario(userData: string, answers: AwsAnswers = {}): Promise<AdoptedScenario> {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace-root-volume' });
  const { cloud } = await scenario.observe();
  const nodes = (await scenario.mustPlan('upgrade', '2')).nodes.map((node) => ({
    ...node,
    instance: cloud.instances.find((one) => one.node === node.name)?.id,
    data: '/srv/kv/member',
    mount: { at: '/srv/kv' },
  }));
  const Instances = nodes.map(({ instance }) => ({ ...instances[0], InstanceId: instance }));
  const { session, store } = recordedSession({
    DescribeInstancesCommand: { Reservations: [{ Instances }] },
    DescribeInstanceAttributeCommand: { UserData: { Value: btoa(userData) } },
    DescribeImagesCommand: {},
    ...answers,
  });
  const { clients, folder } = session;
  // The clock must advance, because the names of two runs in one second differ only in a short random suffix.
  const now = (): Date => new Date(scenario.world.time.now);
  const account = { ...adoptedAccount(), clients, folder, now };
  const { ports } = scenario.hands();
  const stopped: string[] = [];
  const guests: Ports['guests'] = {
    ...ports.guests,
    stopService: (effect, call) => {
      stopped.push(effect.instance);
      return ports.guests.stopService(effect, call);
    },
  };
  const cluster = { name: 'kv', service: 'etcd', nodes };
  const opened = {
    observationPorts: ports,
    rules: () => scenario.rules,
    ports: (run: string) => ({ ...ports, guests, journal: journalOf(runRecordsOf(account, cluster), run) }),
  };
  return {
    scenario,
    session: { account, cluster, opened } as unknown as AdoptedSession,
    store,
    lines: account.lines,
    stopped,
  };
}

/** Reads an adopted cluster whose connections are open already. */
export function managedOf(session: AdoptedSession, options?: AdoptedOptions): Promise<ManagedCluster> {
  return readManagedAdopted(session, () => Promise.resolve(session.opened), options);
}
