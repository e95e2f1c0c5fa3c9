import {
  columnLines,
  resolveDefinedCluster,
  type DefinedInvocation,
  loadClusters,
  parseChecks,
  selectClusters,
} from '@moult/operator/internal';
import { CommandFailed } from '@moult/service';
import { printJson } from '../output/say.js';

/** One cluster in one environment, as `list --json` prints it. */
interface ListEntry {
  readonly cluster: string;
  readonly environment: string;
  readonly service: string;
  readonly version: string;
  readonly region: string | null;
  /** The pinned image. Null if it was not built yet. */
  readonly image: string | null;
  readonly adopted: boolean;
  readonly requireRehearsal: boolean;
  /** Present if another environment copies its backups here. It then has no cluster until a restore. */
  readonly copyDestination?: true;
}

/** Validates the configuration file, and prints each cluster in each environment. */
export async function list(invocation: DefinedInvocation): Promise<void> {
  const entries: ListEntry[] = [];
  for (const written of selectClusters(await loadClusters(invocation.folder), {})) {
    const destinations = Object.values(written.environments).map(
      ({ backup }) => backup?.copyTo ?? written.backup?.copyTo,
    );
    for (const environment of Object.keys(written.environments)) {
      const { definition, access, pinned, adopted, requireRehearsal } = await resolveDefinedCluster(
        invocation,
        written,
        environment,
      );
      validateChecks(access.checks, `${definition.name} in ${environment}`);
      entries.push({
        cluster: definition.name,
        environment,
        service: definition.service.name,
        version: definition.service.version,
        region: access.region ?? null,
        image: definition.image.id ?? pinned?.imageId ?? null,
        adopted: adopted !== null,
        requireRehearsal,
        ...(destinations.includes(environment) && { copyDestination: true }),
      });
    }
  }
  if (invocation.options['json'] === true) printJson(entries);
  else process.stdout.write(`${columnLines([heading, ...entries.map(rowOf)]).join('\n')}\n`);
}

/** Validates `checks`, which loading a definition does not, so that a mistake in them never blocks a repair. `where` names the environment. */
function validateChecks(checks: unknown, where: string): void {
  try {
    parseChecks(checks);
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    const sentences = error.sentences.map((sentence) => `${where}: ${sentence}`);
    throw CommandFailed.of(error.reasons, error.exitCode, sentences);
  }
}

const heading = ['CLUSTER', 'ENVIRONMENT', 'SERVICE', 'REGION', 'IMAGE', 'NOTES'];

function rowOf({
  cluster,
  environment,
  service,
  version,
  region,
  image,
  adopted,
  requireRehearsal,
  copyDestination,
}: ListEntry): string[] {
  const notes = [
    ...(adopted ? ['adopted'] : []),
    ...(requireRehearsal ? ['requires a rehearsal'] : []),
    ...(copyDestination ? ['receives copies of backups'] : []),
  ];
  return [
    cluster,
    environment,
    `${service} ${version}`,
    region ?? '-',
    image ?? 'not built',
    notes.join(', '),
  ];
}
