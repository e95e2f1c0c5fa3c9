import { dirname, join } from 'node:path';
import { type ClusterSession, type CommandHints, commandHints, type OpenThrowaway } from '@moult/cli';
import type { RehearsedService } from '../rehearsed-service.js';
import { commandOf, type RehearsalRequest } from '../request/request.js';
import { rehearsalsOf } from '../service/rehearsals.js';

/** The commands that only look at a temporary environment, or remove it. */
const inspecting: ReadonlySet<string> = new Set(['destroy', 'journal', 'status', 'sweep']);

/** Gives the cluster its own name, which a throwaway environment drops. */
export function withOwnName(opened: OpenThrowaway, { own }: Pick<RehearsedService, 'own'>): OpenThrowaway {
  if (own === undefined) return opened;
  const { name } = own.to;
  const { config, folder } = opened.session;
  const session = {
    ...opened.session,
    config: { ...config, cluster: name },
    folder: join(dirname(folder), name),
  };
  // `destroy` would look for the cluster under its service's name. The tags cover the whole environment.
  return { ...opened, session, remove: () => opened.remove('by-tags') };
}

/** The session for the upgrade, with the target's settings. A rollback returns to the settings that the cluster was created with. */
export function withTargetSettings(session: ClusterSession, { own, from }: RehearsedService): ClusterSession {
  if (own === undefined) return session;
  const { config, release } = session;
  const { instanceType, strategy } = own.to;
  return {
    ...session,
    config: { ...config, instanceType, strategy },
    release: { ...release, previous: { ...from, config } },
  };
}

/** The hints in a rehearsal. For a built-in service, they are those of its release's `command`. */
export function hintsOf(
  request: RehearsalRequest,
  { own, from, name }: RehearsedService,
  command: string,
): CommandHints {
  return own === undefined
    ? commandHints(from.name, command, 'nx')
    : ownHints({ cluster: own.to.name, service: name, region: request.region }, commandOf(request));
}

/**
 * The hints in a rehearsal of a defined cluster. Its environment is not in `moult.config.ts`, so a built-in release of the service inspects and
 * removes it. Every other hint is to repeat the rehearsal.
 */
export function ownHints(
  {
    cluster,
    service,
    region,
  }: { readonly cluster: string; readonly service: string; readonly region: string },
  again: string,
): CommandHints {
  const restricted = (hints: CommandHints): CommandHints => ({
    again,
    other: (command, args) => (inspecting.has(command) ? hints.other(command, args) : again),
    by: () => again,
    within: (environment, flags) => restricted(hints.within(environment, { ...flags, '--cluster': cluster })),
  });
  const release = rehearsalsOf(service).at(-1)?.release ?? service;
  const starter = process.env['MOULT_COMMAND'] ?? 'npx moult';
  return restricted(
    commandHints(release, 'status', 'bin', {
      variables: {},
      flags: { '--region': region },
      args: [],
      starter,
    }),
  );
}
