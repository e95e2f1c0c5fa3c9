import {
  connect,
  type HostKey,
  type InstanceSurvey,
  type SshSession,
  SshFailed,
  type SshTarget,
} from '@moult/aws';
import type { Finding } from './finding.js';
import { instanceLabel } from './instances.js';

/** A machine whose host keys and user are to be found out. */
export type Target = Omit<SshTarget, 'hostKeys' | 'user'>;

/** A machine to log in to, and the users to do it as. */
export interface Attempt {
  readonly target: Target;
  readonly users: readonly string[];
  readonly signal: AbortSignal;
}

/** Where host keys may be known. */
export type KeySource = () => Promise<readonly HostKey[]>;

/** A session, why there is none, or that nobody knows the machine's host key. A key that differs is looked for in the next source. */
export async function enterMachine(
  { target, users, signal }: Attempt,
  sources: readonly KeySource[],
): Promise<Error | SshSession | 'unknown-key'> {
  let refused: SshFailed | undefined;
  for (const source of sources) {
    const hostKeys = await source();
    if (hostKeys.length === 0) continue;
    for (const user of users) {
      const entered = await connect({ ...target, user, hostKeys }, { signal }).catch(
        (error: unknown) => error,
      );
      if (!(entered instanceof Error)) return entered as SshSession;
      if (!(entered instanceof SshFailed) || entered.failure === 'unreachable') return entered;
      refused = entered;
      if (entered.failure === 'host-key') break;
    }
    if (refused?.failure === 'authentication') return refused;
  }
  return refused ?? 'unknown-key';
}

const advice = {
  unreachable:
    'Open port 22 of its security group to this machine, say --reached-at private or public, or name a bastion as ProxyJump in ~/.ssh/config.',
  'host-key':
    'Compare its key with what ssh-keyscan shows from inside, then ssh-keygen -R ADDRESS, and log in once with ssh.',
  authentication: 'Name the user with --user, and a key with --identity-file.',
} as const;

/** Why a machine could not be logged in to. Pure. */
export function notOpened(instance: Pick<InstanceSurvey, 'id' | 'tags'>, error: Error): Finding {
  const next = error instanceof SshFailed ? { next: advice[error.failure] } : {};
  return {
    kind: 'refused',
    reason: 'ssh-failed',
    node: instanceLabel(instance),
    says: error.message,
    ...next,
  };
}
