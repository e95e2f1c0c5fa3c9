import { getContainerRuntimeClient, type StartedTestContainer } from 'testcontainers';

type Engine = Awaited<ReturnType<typeof getContainerRuntimeClient>>['container']['dockerode'];
type EngineContainer = ReturnType<Engine['getContainer']>;

/** A member's container, with methods to stop, kill, freeze and replace it. Its data is on a volume that outlives it. */
export class MemberContainer {
  #started: StartedTestContainer;

  constructor(started: StartedTestContainer) {
    this.#started = started;
  }

  /** Kills the member with SIGKILL. The data is kept. */
  async kill(): Promise<void> {
    await (await this.engine()).kill({ signal: 'SIGKILL' });
    await (await this.engine()).wait();
  }

  /** Stops the member with SIGTERM and waits for it to exit. */
  async stop(): Promise<void> {
    await (await this.engine()).stop({ t: 10 });
  }

  /** Starts the same container again, after `kill` or `stop`. */
  async startAgain(): Promise<void> {
    await (await this.engine()).start();
  }

  /** Freezes the process: it holds its connections and answers nothing. */
  async pause(): Promise<void> {
    await (await this.engine()).pause();
  }

  async unpause(): Promise<void> {
    await (await this.engine()).unpause();
  }

  /** Removes the container in any state, and keeps its volume. */
  async remove(): Promise<void> {
    await (await this.engine()).remove({ force: true }).catch(() => undefined);
  }

  /** Replaces the container and keeps the data and the address, as an upgrade does. */
  async replaceBy(start: () => Promise<StartedTestContainer>): Promise<void> {
    await this.stop();
    await this.remove();
    this.#started = await start();
  }

  /** The Testcontainers handle, for copying files and running commands. */
  get started(): StartedTestContainer {
    return this.#started;
  }

  /** The Docker API handle of the container. */
  async engine(): Promise<EngineContainer> {
    const { container } = await getContainerRuntimeClient();
    return container.dockerode.getContainer(this.#started.getId());
  }
}
