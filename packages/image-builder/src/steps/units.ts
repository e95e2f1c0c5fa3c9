import { quoted } from '@moult/aws/internal';
import { runStep } from '../build/step.js';
import type { ImageDefinition } from '../definition/definition.js';
import { testReason } from '../machine/last-line.js';
import { succeeded, type Machine } from '../machine/machine.js';
import { imageTestFailed } from './image-test-failed.js';
import type { Provisioning } from './provision.js';

/** The time limit for two systemd queries per unit on a freshly booted instance. */
const querySeconds = 60;

const unitPathPattern =
  /^\/(?:etc|lib|usr\/lib)\/systemd\/system\/([^/]+\.(?:automount|mount|path|service|slice|socket|swap|target|timer))$/;

/** Lists the systemd units that a definition installs. Templates are excluded, because only their instances have a state. */
export function unitsOf({ files }: Pick<ImageDefinition, 'files'>): readonly string[] {
  return files
    .flatMap(({ to }) => unitPathPattern.exec(to)?.[1] ?? [])
    .filter((unit) => !unit.includes('@.'));
}

/**
 * A script that exits with 1 at the first unit that is not loaded, or that has an `[Install]` section but is disabled. No other test would
 * notice such a unit, because it never runs and so never fails.
 */
export function unitsScript(units: readonly string[]): string {
  return `set -u
for unit in ${units.map(quoted).join(' ')}; do
  state=$(systemctl show -p LoadState --value "$unit")
  [ "$state" = loaded ] || { echo "$unit cannot be started: it is \${state:-unknown}"; exit 1; }
  [ "$(systemctl show -p UnitFileState --value "$unit")" != disabled ] ||
    { echo "$unit is disabled, though it says what is to start it"; exit 1; }
done
`;
}

/** Runs the `units` image test on the booted image. It is skipped if the definition installs no systemd units. */
export async function testUnits(machine: Machine, work: Provisioning): Promise<readonly string[]> {
  const units = unitsOf(work.loaded.definition);
  if (units.length === 0) return [];
  await runStep(work, 'test units', async () => {
    const outcome = await machine.run(unitsScript(units), {
      deadlineSeconds: querySeconds,
      signal: work.signal,
      onOutput: (text) => {
        work.log.write(text);
      },
    });
    if (!succeeded(outcome)) throw imageTestFailed('units', testReason(outcome.tail), work.log.path);
  });
  return ['units'];
}
