import { CommandFailed } from '@moult/service';
import { digestScript } from '../../adopted/restart-script.js';
import { restartAdopted } from '../../adopted/restart.js';
import { withManagedAdopted } from '../../adopted/with-managed.js';
import { loadBothDefinitions } from '../../locate/recorded-sessions.js';
import { restart } from '../../provisioned/rollout/restart.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** The size limit of a script (MiB). It travels to each node in one SSH command. */
const longestScript = 1;

/** @throws {CommandFailed} (1) if the script or the options that belong to it are invalid. */
export function checkRequest({ run, serviceVersion, skipRehearsal }: CommandRequest): void {
  if (serviceVersion?.trim() === '' || skipRehearsal?.trim() === '')
    throw CommandFailed.ofInput('--service-version and --skip-rehearsal must not be empty.');
  if (run === undefined) return;
  if (serviceVersion === undefined)
    throw CommandFailed.of(
      'service-version-required',
      1,
      '--run requires --service-version: the version that members report after the script, even if it stays the same.',
    );
  if (run.trim() === '' || run.includes('\0') || Buffer.byteLength(run) > longestScript * 2 ** 20)
    throw CommandFailed.ofInput(
      `--run: the file must be a script of at most ${String(longestScript)} MiB, and not empty.`,
    );
}

/** Restarts the nodes of a cluster that Moult has created. Edits in `moult.config.ts` are ignored. */
export async function runProvisioned(
  { definition, session, confirm }: OpenProvisioned,
  { nodes = [], reboot, serviceVersion }: CommandRequest,
): Promise<void> {
  // `checkRequest` accepts a script only together with a version.
  if (serviceVersion !== undefined)
    throw CommandFailed.of(
      'not-supported',
      4,
      '--run and --service-version are only for adopted clusters, because the next replacement of a node would undo the change. Change the definition, and apply it.',
    );
  const recorded = definition === null ? session : await loadBothDefinitions(definition, session);
  return restart(recorded, { nodes, options: reboot === true ? { reboot } : {}, confirm });
}

/** Restarts the nodes of an adopted cluster. */
export function runAdopted(adopted: OpenAdopted, request: CommandRequest): Promise<void> {
  const { account, cluster, confirm } = adopted;
  const { nodes = [], reboot, serviceVersion, skipRehearsal, acceptLoss: acceptedLosses } = request;
  const verifiesWrites = request.verifyWrites;
  // With a carriage return, the first line would name an interpreter that does not exist.
  const script = request.run?.replaceAll('\r\n', '\n');
  const options = {
    ...(reboot === true && { reboot }),
    ...(script !== undefined && { script: digestScript(script) }),
    ...(acceptedLosses !== undefined && { acceptedLosses }),
  };
  const asked = { nodes, options, script, serviceVersion, skipRehearsal, confirm };
  return withManagedAdopted(adopted, request, async (managed, open) =>
    restartAdopted(
      managed,
      { account, cluster, acceptedLosses, verifiesWrites, opened: await open() },
      asked,
    ),
  );
}
