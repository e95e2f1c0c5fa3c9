import type { Engine } from './engine.js';
import { ignoreAbsence } from './engine.js';
import { containerName, label } from './names.js';
import type { VpcNetworks } from './network-host.js';
import { enforceTraffic, hasExited } from './traffic.js';
import { createSerial, type Serial } from './serial.js';
import { closedTraffic, type TrafficPolicy } from './traffic-policy.js';
import type { Enforcement } from './traffic-self-test.js';

/** Stores each container's traffic policy and enforces it while the container runs. */
export interface TrafficControl {
  /** Sets a policy. A stopped or not yet created container gets it at its next boot. */
  set(instanceId: string, policy: TrafficPolicy): Promise<void>;
  /** Installs the policy (by default, deny all) in a container's new network namespace, before it becomes reachable. */
  install(at: Place): Promise<void>;
  forget(instanceId: string): void;
}

/** A running container, with the pid that identifies its network namespace. */
interface Place {
  readonly instanceId: string;
  readonly vpcId: string;
  readonly pid: number;
}

/** The dependencies for enforcing a cloud's traffic policies. */
export interface TrafficControlOptions {
  readonly engine: Engine;
  readonly cloudId: string;
  readonly networks: VpcNetworks;
  readonly endpointPort: number | undefined;
  readonly enforcement: Enforcement;
}

export function createTrafficControl(options: TrafficControlOptions): TrafficControl {
  const { engine, cloudId, networks, endpointPort, enforcement } = options;
  const policies = new Map<string, TrafficPolicy>();
  /** The policy currently enforced in each container, so that unchanged ones are not updated. */
  const inForce = new Map<string, { readonly pid: number; readonly policy: string }>();

  const queues = new Map<string, Serial>();
  const inTurn = (id: string, job: () => Promise<void>): Promise<void> => {
    const queue = queues.get(id) ?? createSerial();
    queues.set(id, queue);
    return queue(job);
  };

  const enforce = async ({ instanceId, vpcId, pid }: Place): Promise<void> => {
    if (enforcement.kind === 'recorded-only') return;
    const policy = policies.get(instanceId) ?? closedTraffic;
    const { gateway } = networks.get(vpcId);
    const table = inForce.get(instanceId)?.pid === pid ? 'used' : 'empty';
    await enforceTraffic({ pid, table }, policy, { gateway, endpointPort });
    inForce.set(instanceId, { pid, policy: JSON.stringify(policy) });
  };

  const update = async (instanceId: string): Promise<void> => {
    const now = inForce.get(instanceId);
    if (now?.policy === JSON.stringify(policies.get(instanceId))) return;
    const facts = await ignoreAbsence(engine.getContainer(containerName(cloudId, instanceId)).inspect());
    // Skip a container that is stopped or still booting, because `install` applies the current policy during its boot.
    if (!facts?.State.Running || facts.State.Pid !== now?.pid) return;
    const { Pid: pid } = facts.State;
    const at = { instanceId, vpcId: facts.Config.Labels[label.vpc] ?? '', pid };
    await enforce(at).catch(async (error: unknown) => {
      if (!(await hasExited(pid, error))) throw error;
    });
  };

  return {
    install: (at) => inTurn(at.instanceId, () => enforce(at)),
    set: (instanceId, policy) => {
      policies.set(instanceId, policy);
      return inTurn(instanceId, () => update(instanceId));
    },
    forget: (instanceId) => {
      policies.delete(instanceId);
      inForce.delete(instanceId);
      queues.delete(instanceId);
    },
  };
}
