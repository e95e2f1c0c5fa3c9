import { readFile } from 'node:fs/promises';
import type Docker from 'dockerode';
import { rebootMark } from '../guest/guest-files.js';
import { bootFolder } from './boot-folder.js';
import { readConsole } from './console.js';
import { endFirstBoot } from './first-boot.js';
import { handlesShutdownSignal } from './init-status.js';
import { hasStatus, ignoreAbsence } from './engine.js';
import type { HostContext } from './host-context.js';
import { containerName, label } from './names.js';
import { unpauseIfPaused } from './disturb.js';
import { pollUntil } from '../until.js';

/** The time limit for systemd to become PID 1, which normally takes milliseconds. */
const initDeadlineMs = 30_000;

/**
 * The number of console lines in a boot failure message. "Too many open files" there points to the host's fs.inotify.max_user_instances:
 * each container uses about six of the usual 128.
 */
const consoleTail = 6;

/** Starts and stops containers. Not safe for concurrent calls on the same container. */
export interface Power {
  /** Boots the container and connects it to its bridge. Resolves once its init system runs. */
  on(instanceId: string): Promise<void>;
  /** Shuts the container down, and kills it after the grace period in seconds (0 kills it immediately). */
  off(instanceId: string, graceSeconds: number): Promise<void>;
  /** Classifies a container's exit as a requested stop (`nothing`), a guest reboot (which this performs) or an unexpected stop. */
  afterExit(instanceId: string): Promise<'nothing' | 'rebooted' | 'stopped-by-itself'>;
}

export function createPower(host: HostContext): Power {
  /** Containers that were stopped on request. Their exits are not reported as events. */
  const stoppedByUs = new Set<string>();
  const container = (id: string): Docker.Container =>
    host.engine.getContainer(containerName(host.cloudId, id));

  const on = async (id: string): Promise<void> => {
    stoppedByUs.delete(id);
    await ignoreAbsence(container(id).start() as Promise<unknown>);
    const { State, Config } = await container(id).inspect();
    const vpcId = Config.Labels[label.vpc] ?? '';
    try {
      await host.traffic.install({ instanceId: id, vpcId, pid: State.Pid });
      await host.sshRelays.booted(id, host.networks.get(vpcId));
      await host.networks.get(vpcId).plug(id, State.Pid);
      host.weights.booted(id);
      await host.speeds.booted(id, State.Pid);
      const up = await pollUntil(() => initRuns(State.Pid), { everyMs: 10, withinMs: initDeadlineMs });
      if (up === undefined) throw new Error(`no init system within ${initDeadlineMs} ms`);
      await endFirstBoot(bootFolder(host.stateDir, id));
    } catch (error) {
      const said = (await readConsole(container(id))).trim().split('\n').slice(-consoleTail).join(' | ');
      throw new Error(`${id} did not boot; its console ends with: ${said}`, { cause: error });
    }
  };

  return {
    on,
    off: async (id, graceSeconds) => {
      stoppedByUs.add(id);
      await host.frozen.thawInstance(id);
      // A paused guest cannot handle the shutdown signal, so it is killed.
      const isPaused = (await ignoreAbsence(container(id).inspect()))?.State.Paused === true;
      if (isPaused) await unpauseIfPaused(container(id));
      if (graceSeconds > 0 && !isPaused)
        await ignoreAbsence(container(id).stop({ t: graceSeconds }) as Promise<unknown>);
      else await killContainer(container(id));
      await unplugDevices(host, container(id), id);
    },
    afterExit: async (id) => {
      const facts = await ignoreAbsence(container(id).inspect());
      if (stoppedByUs.has(id) || facts === undefined || facts.State.Running) return 'nothing';
      await host.frozen.thawInstance(id);
      await unplugDevices(host, container(id), id);
      if (!(await hasRebootMarker(container(id)))) return 'stopped-by-itself';
      await on(id);
      return 'rebooted';
    },
  };
}

async function unplugDevices(host: HostContext, container: Docker.Container, id: string): Promise<void> {
  const facts = await ignoreAbsence(container.inspect());
  const vpcId = facts?.Config.Labels[label.vpc];
  host.speeds.stopped(id);
  for (const listener of host.stopListeners) listener(id);
  await host.sshRelays.stopped(id);
  if (vpcId !== undefined) await host.networks.get(vpcId).unplug(id);
}

async function killContainer(container: Docker.Container): Promise<void> {
  try {
    await ignoreAbsence(container.kill() as Promise<unknown>);
  } catch (error) {
    // 409 means that the container is not running.
    if (!hasStatus(error, 409)) throw error;
  }
  await ignoreAbsence(container.wait() as Promise<unknown>);
}

async function initRuns(pid: number): Promise<true | undefined> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8').catch((cause: unknown) => {
    // The status file is gone, so the container's first process has exited. Fail now instead of waiting for systemd.
    throw new Error('its first process ended', { cause });
  });
  return handlesShutdownSignal(status) ? true : undefined;
}

/** Whether the guest wrote the reboot marker before it exited. The next boot removes the marker. */
async function hasRebootMarker(container: Docker.Container): Promise<boolean> {
  const mark = await ignoreAbsence(container.getArchive({ path: rebootMark }));
  if (mark === undefined) return false;
  mark.resume();
  return true;
}
