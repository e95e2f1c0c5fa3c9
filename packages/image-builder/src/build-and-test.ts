import { sshMachine } from './machine/ssh-machine.js';
import { prepareAccess, type Access } from './steps/access.js';
import { networkVariables, prepareApt } from './steps/apt.js';
import { bootTest } from './steps/boot-test.js';
import { capture, stop } from './steps/capture.js';
import { clean } from './steps/clean.js';
import { launch, type BuildInstance } from './steps/launch.js';
import { makeRoom } from './steps/make-room.js';
import { provision, type Provisioning } from './steps/provision.js';
import { publish } from './steps/publish.js';
import { upload } from './steps/upload.js';
import type { BuildRun } from './build/run.js';
import { runStep } from './build/step.js';

/** The built image and the tests that it passed. In test mode the image is removed before the build returns. */
export interface BuiltImage {
  readonly imageId: string;
  readonly tests: readonly string[];
}

/** Builds, tests and publishes the image. Each step registers its cleanup before the next one starts. */
export async function buildAndTest(run: BuildRun): Promise<BuiltImage> {
  const { settings, log, loaded, sources } = run;
  const context = { watch: settings.watch, log, signal: settings.signal };
  const work: Provisioning = { ...context, loaded, sources, environment: settings.environment };
  // Validate the proxy and CA settings before launching an instance.
  networkVariables(work);
  const access = await runStep(context, 'open access', () => prepareAccess(run));
  const built = await provisionInstance(run, access, work);
  await runStep(context, 'stop build instance', (tell) => stop(run, built.instanceId, tell));
  const imageId = await runStep(context, 'create image', (tell) => capture(run, built.instanceId, tell));
  const booted = await bootTest(run, access, { imageId, hostKeys: built.hostKeys, work });
  if (settings.mode !== 'test') {
    await runStep(context, 'publish', () => publish(run, imageId));
    run.undo.release(`image ${imageId}`);
  }
  return { imageId, tests: [...built.cleaned, ...booted] };
}

async function provisionInstance(
  run: BuildRun,
  access: Access,
  work: Provisioning,
): Promise<Pick<BuildInstance, 'instanceId' | 'hostKeys'> & { readonly cleaned: readonly string[] }> {
  await using instance = await launch(run, access, {
    role: 'build',
    imageId: run.base.imageId,
    userData: '',
  });
  const machine = sshMachine(instance.session);
  await runStep(work, 'wait for the first boot to end', () => prepareApt(machine, work));
  await runStep(work, 'upload', async () => {
    await makeRoom(machine, work);
    await upload(machine, work);
  });
  await provision(machine, work);
  const cleaned = await runStep(work, 'clean', () => clean(machine, work));
  return { instanceId: instance.instanceId, hostKeys: instance.hostKeys, cleaned };
}
