import { randomUUID } from 'node:crypto';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { errorMessage } from '../error-message.js';
import { confineContainer } from '../machines/container-spec.js';
import { readEngineFacts, type Engine } from '../machines/engine.js';
import { runInContainer } from '../machines/exec-inside.js';
import { bindFreeLoop, unbindLoop } from '../machines/loop.js';
import { createMinorStore } from '../machines/minors.js';
import { label } from '../machines/names.js';
import { restoreShares } from '../machines/processor-weights.js';
import { defaultRegistryDir, register, unregister } from '../machines/registry.js';
import { Teardown } from '../teardown.js';
import type { DeviceFilter } from './device-findings.js';

/** The result of attaching files to loop devices and passing one of them to a container. */
export interface DeviceTrial {
  /** The error from creating or attaching the loop devices; undefined if it worked. */
  readonly loopFailure: string | undefined;
  readonly filter: DeviceFilter;
}

/** A trial is registered as a cloud, so that `down --all` removes its resources after a kill. */
interface Trial {
  readonly engine: Engine;
  readonly cloudId: string;
  readonly stateDir: string;
  readonly teardown: Teardown;
}

const untried: DeviceFilter = { kind: 'untried' };

/**
 * Tests loop devices and the device filter, then cleans up. `image` is the base image for the test container, if one exists.
 * The steps follow an instance's order, because a host can lose a device rule between them: reserve, start, change the CPU shares, attach,
 * read.
 */
export async function tryDevices(engine: Engine, image: string | undefined): Promise<DeviceTrial> {
  const cloudId = `doctor-${randomUUID().slice(0, 8)}`;
  const directory = join(tmpdir(), `local-cloud-${cloudId}`);
  const teardown = new Teardown();
  const trial: Trial = { engine, cloudId, stateDir: join(directory, 'host'), teardown };
  try {
    await register(defaultRegistryDir, cloudId, trial.stateDir);
    teardown.add(() => unregister(defaultRegistryDir, cloudId));
    await mkdir(trial.stateDir, { recursive: true, mode: 0o700 });
    teardown.add(() => rm(directory, { recursive: true, force: true }));
    const store = createMinorStore(defaultRegistryDir, cloudId);
    teardown.add(() => store.releaseAll());

    const minors = await store.reserve('own');
    const started =
      image === undefined ? untried : await startContainer(trial, image, minors).catch(describeFailure);
    const own = await attachFile(trial, 'own', minors);
    if (started.kind !== 'started') return { loopFailure: undefined, filter: started };
    const other = await attachFile(trial, 'other', await store.reserve('other'));
    const filter = await readDevices(started.container, own, other).catch(describeFailure);
    return { loopFailure: undefined, filter };
  } catch (error) {
    return { loopFailure: errorMessage(error), filter: untried };
  } finally {
    await teardown.run();
  }
}

function describeFailure(error: unknown): DeviceFilter {
  return { kind: 'container-fails', why: errorMessage(error) };
}

/** The test container's lifetime, whose end also stops a read that hangs. The trial itself takes about a second. */
const lifetimeSeconds = 60;

async function startContainer(
  { engine, cloudId, teardown }: Trial,
  image: string,
  minors: readonly number[],
): Promise<{ readonly kind: 'started'; readonly container: Docker.Container }> {
  const container = await engine.createContainer({
    Image: image,
    Entrypoint: ['sleep', String(lifetimeSeconds)],
    Labels: { [label.cloud]: cloudId },
    HostConfig: {
      ...confineContainer({ vcpus: 1, memoryMiB: 512 }, { minors, engine: await readEngineFacts(engine) }),
      NetworkMode: 'none',
    },
  });
  teardown.add(async () => {
    await container.remove({ force: true });
  });
  await container.start();
  await restoreShares(container);
  return { kind: 'started', container };
}

async function attachFile(
  { stateDir, teardown }: Trial,
  name: string,
  minors: readonly number[],
): Promise<number> {
  const file = join(stateDir, name);
  await writeFile(file, Buffer.alloc(2 ** 20));
  const minor = await bindFreeLoop(minors, file);
  teardown.add(() => unbindLoop(minor));
  return minor;
}

/** The script's exit codes. The shell itself uses 1 and 2. */
const codes = { works: 0, deniesAll: 10, deniesNothing: 11 } as const;

/**
 * A script that tests a container's device filter. Its arguments are the minor numbers of an allowed and a forbidden loop device: it
 * creates both device files, and only the first may be readable.
 */
const script = `mknod /dev/own b 7 "$1" && mknod /dev/other b 7 "$2" || exit 2
head -c 1 /dev/own >/dev/null || exit ${codes.deniesAll}
head -c 1 /dev/other >/dev/null 2>&1 && exit ${codes.deniesNothing}
exit ${codes.works}`;

async function readDevices(container: Docker.Container, own: number, other: number): Promise<DeviceFilter> {
  const command = ['/bin/sh', '-c', script, 'sh', String(own), String(other)];
  const { exitCode, output } = await runInContainer(container, command);
  if (exitCode === codes.works) return { kind: 'works' };
  if (exitCode === codes.deniesNothing) return { kind: 'denies-nothing' };
  if (exitCode === codes.deniesAll) return { kind: 'denies-all', why: output };
  return { kind: 'container-fails', why: `exit code ${exitCode}: ${output}` };
}
