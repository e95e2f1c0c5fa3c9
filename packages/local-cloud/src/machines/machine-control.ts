import type { BridgeNetwork } from './bridge-network.js';
import { readConsole } from './console.js';
import { ignoreAbsence } from './engine.js';
import { watchExits } from './exit-events.js';
import type { HostContext } from './host-context.js';
import { createMachine, removeMachine } from './create-machine.js';
import { containerName, label } from './names.js';
import type { MachineControl } from './port.js';
import { createPower } from './power.js';
import { assignPublicAddress } from './public-assignment.js';
import { changeRoot, replaceRoot } from './root-replacement.js';
import { createSerial, type Serial } from './serial.js';

/** The shutdown grace period of a reboot. EC2 allows minutes, but the services here need only seconds. */
const rebootGraceSeconds = 60;

/** Creates the controller of a cloud's containers. Disposing it stops the event watcher but removes nothing. */
export async function createMachineControl(host: HostContext): Promise<MachineControl & Disposable> {
  const listeners = new Set<(instanceId: string) => void>();
  const queues = new Map<string, Serial>();
  const power = createPower(host);
  const container = (id: string) => host.engine.getContainer(containerName(host.cloudId, id));

  const inTurn = <T>(id: string, job: () => Promise<T>): Promise<T> => {
    const queue = queues.get(id) ?? createSerial();
    queues.set(id, queue);
    return queue(job);
  };

  const died = async (id: string): Promise<void> => {
    // If the container's reboot fails, it stays stopped, so report it to listeners as a stop.
    const exit = await power.afterExit(id).catch(() => 'stopped-by-itself' as const);
    if (exit === 'stopped-by-itself') for (const listener of listeners) listener(id);
  };
  const observe = (id: string): void => void inTurn(id, () => died(id)).catch(() => undefined);

  const events = await watchExits(host.engine, host.cloudId, {
    onDie: observe,
    onReopen: () =>
      void listStoppedMachines(host)
        .then((ids) => ids.forEach(observe))
        .catch(() => undefined),
  });

  return {
    make: (spec) => inTurn(spec.instanceId, () => createMachine(host, spec)),
    start: (id) => inTurn(id, () => power.on(id)),
    stop: (id, { graceSeconds }) => inTurn(id, () => power.off(id, graceSeconds)),
    reboot: (id) =>
      inTurn(id, async () => {
        await power.off(id, rebootGraceSeconds);
        await power.on(id);
      }),
    replaceRoot: (spec) => inTurn(spec.instanceId, () => replaceRoot(host, power, spec)),
    changeRoot: (spec, keepAs) => inTurn(spec.instanceId, () => changeRoot(host, power, { spec, keepAs })),
    remove: (id) => inTurn(id, () => removeMachine(host, id)),
    state: async (id) => {
      const facts = await ignoreAbsence(container(id).inspect());
      if (facts === undefined) return 'absent';
      return facts.State.Running ? 'running' : 'stopped';
    },
    onExit: (listener) => listening(listeners, listener),
    onStopped: (listener) => listening(host.stopListeners, listener),
    console: (id) => readConsole(container(id)),
    ...addressing(host, inTurn),
    [Symbol.dispose]: () => {
      listeners.clear();
      host.stopListeners.clear();
      events[Symbol.dispose]();
    },
  };
}

/** Adds a listener and returns the function that removes it. */
function listening<T>(listeners: Set<T>, listener: T): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

/** Creates the operations that set a container's addresses and traffic policy. */
function addressing(
  host: HostContext,
  inTurn: (id: string, job: () => Promise<void>) => Promise<void>,
): Pick<MachineControl, 'setAddresses' | 'setPublicAddress' | 'setTraffic'> {
  const networkOf = async (id: string): Promise<BridgeNetwork> => {
    const { Config } = await host.engine.getContainer(containerName(host.cloudId, id)).inspect();
    return host.networks.get(Config.Labels[label.vpc] ?? '');
  };
  return {
    setAddresses: async (id, privateIps) => (await networkOf(id)).assign(id, privateIps),
    setTraffic: (id, policy) => host.traffic.set(id, policy),
    setPublicAddress: (id, publicIp) =>
      inTurn(id, async () => assignPublicAddress(host, id, { network: await networkOf(id), publicIp })),
  };
}

async function listStoppedMachines(host: HostContext): Promise<string[]> {
  const filters = { label: [`${label.cloud}=${host.cloudId}`, label.machine], status: ['exited'] };
  const found = await host.engine.listContainers({ all: true, filters });
  return found.flatMap(({ Labels }) => Labels[label.machine] ?? []);
}
