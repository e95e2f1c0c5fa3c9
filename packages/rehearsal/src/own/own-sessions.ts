import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readOwnDescription } from '@moult/cli/internal';
import {
  type ClusterSession,
  type CommandHints,
  commandHints,
  type KeptEnvironment,
  type OpenThrowaway,
  shellWord,
} from '@moult/operator/internal';
import { nodeArgumentsFor } from '../cloud/workspace.js';
import type { RehearsedService } from '../rehearsed-service.js';
import { formatCommand, type RehearsalRequest, rehearseAs } from '../request/request.js';
import { describeStep } from '@moult/service/internal';

/** Restores the cluster name from the definition, because a throwaway environment names its cluster after the service. */
export function withOwnName(opened: OpenThrowaway, { own }: Pick<RehearsedService, 'own'>): OpenThrowaway {
  if (own === undefined) return opened;
  const { name } = own.to;
  const { config, folder } = opened.session;
  const session = {
    ...opened.session,
    config: { ...config, cluster: name },
    folder: join(dirname(folder), name),
  };
  const keep = async (): Promise<KeptEnvironment> => {
    const kept = await opened.keep();
    return { ...kept, commands: await defineKept(session, own, kept) };
  };
  // Deletes the environment by its tags, because `destroy` would look for the cluster under the service's name and miss it.
  return { ...opened, session, keep, remove: () => opened.remove('by-tags') };
}

/** Returns the follow-up commands that a rehearsal's messages suggest. For a ready-made release, they are those of its `command`. */
export function hintsOf(
  request: RehearsalRequest,
  { own, from, copy }: RehearsedService,
  command: string,
): CommandHints {
  if (own === undefined) return commandHints(from.name, command, 'nx');
  const bucket = copy === undefined ? '' : `MOULT_STATE_BUCKET=${copy.stateBucket} `;
  const owner =
    copy?.stateBucketOwner === undefined ? '' : `MOULT_STATE_BUCKET_OWNER=${copy.stateBucketOwner} `;
  const cleanUp = `${bucket}${owner}${rehearseAs(process.env)} --clean-up --cloud aws --region ${request.region}`;
  return ownHints(formatCommand(request), request.cloud === 'aws' ? cleanUp : undefined);
}

/**
 * Returns the follow-up commands that messages suggest in a rehearsal of a defined cluster. The throwaway environment is not in
 * `moult.config.ts`, so most hints repeat `rehearse`. The commands that follow a successful upgrade are shown as for a real environment.
 * `cleanUp` removes leftover resources from an AWS account.
 */
export function ownHints(again: string, cleanUp?: string): CommandHints {
  const commands: Readonly<Partial<Record<string, string>>> = {
    finalize: 'npx moult finalize ENVIRONMENT',
    sweep: cleanUp ?? 'npx moult sweep ENVIRONMENT',
    destroy: cleanUp ?? again,
  };
  const hints: CommandHints = {
    again: describeStep(again),
    other: (command) => describeStep(commands[command] ?? again),
    by: () => hints.again,
    within: () => hints,
  };
  return hints;
}

/** Writes a `moult.config.ts` for an environment that was kept for inspection, next to its SSH key, and returns the commands that use it. */
async function defineKept(
  { config, stateBucket }: ClusterSession,
  { to: { name, service }, described }: NonNullable<RehearsedService['own']>,
  { environment, identity }: KeptEnvironment,
): Promise<KeptEnvironment['commands']> {
  const folder = dirname(identity);
  const { region, keyPair, stateBucketOwner } = config;
  const definition = {
    name,
    service,
    environments: { [environment]: { region, keyPair, stateBucket, stateBucketOwner } },
  };
  await writeFile(
    join(folder, 'moult.config.ts'),
    `import { defineCluster } from '@moult/moult';\n\nexport default defineCluster(${JSON.stringify(definition, null, 2)});\n`,
  );
  const description = described && (await readOwnDescription(described.folder, service.name));
  if (description !== undefined) await writeFile(join(folder, `${service.name}.moult.yaml`), description);
  // The commands start Moult by its file path, because `npx moult` would not find the installed package from a folder outside the project.
  const { execArgv, file } = nodeArgumentsFor('packages/cli/src/embedded-main');
  const line = (...args: readonly string[]): string =>
    `(cd ${shellWord(folder)} && ${['node', ...execArgv, file, ...args, '--identity-file', identity].map(shellWord).join(' ')})`;
  return { status: line('status', environment), destroy: line('destroy', environment, '--yes') };
}
