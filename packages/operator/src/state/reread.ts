import type { Rotation, ServiceDefinition } from '@moult/service';
import type { SecretsNote } from './secrets-note.js';

const stage = 'reread';

/** The pseudo-rotation for `--reread`. It changes no secret, but replaces every node once so that it loads the stored secrets. */
export const reread: Rotation = {
  next: (from) => (from === null ? stage : null),
  write: (_, { to }) => Promise.resolve(to === null ? 'unchanged' : 'changed'),
  says: () => 'every node is replaced, and loads the stored secrets',
};

/** The options of `renew-certificates`, by the name of the rotation that they run. */
const options: Readonly<Record<string, string>> = {
  rpc: '--rpc-tls',
  authority: '--authority',
  mesh: '--mesh-ca',
};

type Rotations = Pick<ServiceDefinition, 'rotations'>;

/** Returns the secret rotation that is recorded as unfinished. Undefined if there is none, or if the service does not support it. */
export function renewalUnderWay(
  { rotations = {} }: Rotations,
  { stage: at, writing }: Pick<SecretsNote, 'stage' | 'writing'>,
): Rotation | undefined {
  const current = at ?? writing?.to ?? null;
  if (current === null) return undefined;
  if (current === stage) return reread;
  return rotations[Object.keys(options).find((name) => current.startsWith(`${name}-`)) ?? 'default'];
}

/** The option with which `renew-certificates` continues a rotation. */
export function optionOf({ rotations = {} }: Rotations, rotation: Rotation | undefined): string {
  if (rotation === undefined) return '';
  if (rotation === reread) return '--reread';
  return Object.entries(options).find(([name]) => rotations[name] === rotation)?.[1] ?? '';
}
