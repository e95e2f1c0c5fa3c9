import { randomBytes } from 'node:crypto';
import { getContainerRuntimeClient } from 'testcontainers';

/** Names a fixture's containers and volumes, and removes those that a killed test run left behind. */
export class Leftovers {
  readonly #prefix: string;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** A unique name that includes the process id, so that a later run can recognize orphans. */
  name(what: string): string {
    return `${this.#prefix}-${String(process.pid)}-${randomBytes(4).toString('hex')}-${what}`;
  }

  /** Removes the containers and volumes of processes that no longer run. Those of parallel runs are kept. */
  async sweep(): Promise<void> {
    const { container } = await getContainerRuntimeClient();
    const engine = container.dockerode;
    const filters = { name: [this.#prefix] };
    for (const { Id, Names } of await engine.listContainers({ all: true, filters })) {
      const orphan = Names.some((name) => this.#isOrphan(name));
      if (orphan) await engine.getContainer(Id).remove({ force: true, v: true }).catch(ignore);
    }
    const { Volumes } = await engine.listVolumes({ filters });
    for (const { Name } of Volumes) if (this.#isOrphan(Name)) await removeVolume(Name);
  }

  #isOrphan(name: string): boolean {
    const pid = new RegExp(`^/?${this.#prefix}-(\\d+)-`).exec(name)?.[1];
    return pid !== undefined && !isAlive(Number(pid));
  }
}

/** Removes a volume if it exists. */
export async function removeVolume(name: string): Promise<void> {
  const { container } = await getContainerRuntimeClient();
  await container.dockerode.getVolume(name).remove({ force: true }).catch(ignore);
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (cause) {
    // EPERM means that the process exists and belongs to another user.
    return cause instanceof Error && 'code' in cause && cause.code === 'EPERM';
  }
}

// Two sweeps may race for the same leftover.
const ignore = (): undefined => undefined;
