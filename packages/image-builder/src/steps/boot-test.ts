import type { HostKey } from '@moult/aws/internal';
import type { BuildRun } from '../build/run.js';
import { runStep } from '../build/step.js';
import type { ImageTest } from '../definition/definition.js';
import { testReason } from '../machine/last-line.js';
import { describeEnd, succeeded, type Machine } from '../machine/machine.js';
import { sshMachine } from '../machine/ssh-machine.js';
import type { Access } from './access.js';
import { imageTestFailed } from './image-test-failed.js';
import { launch } from './launch.js';
import { environmentFile, runScript, scriptFiles, type Provisioning } from './provision.js';
import { testUnits } from './units.js';

/** Boots the finished image and runs its tests; returns their names, or throws at the first one that fails. */
export async function bootTest(
  run: BuildRun,
  access: Access,
  built: { readonly imageId: string; readonly hostKeys: readonly HostKey[]; readonly work: Provisioning },
): Promise<readonly string[]> {
  const { definition } = run.loaded;
  await using instance = await launch(run, access, {
    role: 'test',
    imageId: built.imageId,
    userData: definition.testUserData,
  });
  const hostKeys = refuseSharedHostKey(instance.hostKeys, built.hostKeys, run.log.path);
  const machine = sshMachine(instance.session);
  // Tests get the environment file to read the pinned versions. The sources are not uploaded, since tests install nothing.
  const means = [environmentFile(built.work), ...scriptFiles(built.work, definition.tests)];
  await machine.place(means, { signal: built.work.signal });
  const units = await testUnits(machine, built.work);
  return [...hostKeys, ...units, ...(await runTests(machine, built.work, definition.tests))];
}

/** Runs the `host-keys` image test: an instance of the image must not share an SSH host key with the build instance. */
export function refuseSharedHostKey(
  booted: readonly HostKey[],
  built: readonly HostKey[],
  log: string,
): readonly string[] {
  const shared = booted.find(({ blob }) => built.some((other) => other.blob === blob));
  if (shared === undefined) return ['host-keys'];
  throw imageTestFailed(
    'host-keys',
    `the image has the ${shared.type} host key of the machine it was built on, so every instance would share it`,
    log,
  );
}

/** Runs the already uploaded test scripts, each as its own step. */
export async function runTests(
  machine: Machine,
  work: Provisioning,
  tests: readonly ImageTest[],
): Promise<readonly string[]> {
  for (const test of tests) {
    const name = testName(test);
    await runStep(work, `test ${name}`, async () => {
      const outcome = await runScript(machine, work, test);
      if (succeeded(outcome)) return;
      const said = testReason(outcome.tail);
      const because =
        outcome.ended.kind === 'exited' ? said : `it ${describeEnd(outcome.ended)}; last output: ${said}`;
      throw imageTestFailed(name, because, work.log.path);
    });
  }
  return tests.map(testName);
}

/** Derives a test's name from its path: `binary` for `../recipe/tests/binary.sh`. */
function testName({ script }: ImageTest): string {
  return (script.split('/').at(-1) ?? script).replace(/\.sh$/, '');
}
