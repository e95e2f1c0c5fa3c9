import {
  connect,
  type HostKey,
  type InstanceSurvey,
  type SshSession,
  SshFailed,
  type SshTarget,
} from '@moult/aws/internal';
import type { Account } from '../cluster/account.js';
import type { Finding } from './finding.js';
import { instanceLabel } from './instances.js';

/** An SSH target whose host keys and user are not known yet. */
export type Target = Omit<SshTarget, 'hostKeys' | 'user'>;

/** A machine to log in to, and the users to try. */
export interface Attempt {
  readonly target: Target;
  readonly users: readonly string[];
  readonly signal: AbortSignal;
}

/** A source of known host keys. */
export type KeySource = () => Promise<readonly HostKey[]>;

/**
 * Logs in over SSH. Returns the session, the login error, or `unknown-key` if none of `sources` has a host key. After a host key mismatch,
 * it tries the next source.
 */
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

const unreachableAdvice = {
  aws: 'Open port 22 of its security group to this machine, use --reached-at private or public, or name a bastion with --via USER@HOST or as ProxyJump in ~/.ssh/config.',
  local:
    'Open port 22 of its security group to this machine, or name a bastion with --via USER@HOST. On the local cloud, ProxyJump in ~/.ssh/config is ignored.',
  via: 'Check that ssh can log in to the host that --via names, and that the security group opens port 22 to it.',
} as const;

const advice = {
  'host-key':
    'Compare its key with what ssh-keyscan shows on the machine itself, then ssh-keygen -R ADDRESS, and log in once with ssh.',
  authentication: 'Specify the user with --user, and a key with --identity-file.',
} as const;

/** The advice for an instance that was launched without a key pair, which often has no SSH login at all. */
export const withoutKeyPair =
  'The instance has no key pair. Moult needs SSH, and Session Manager alone is not enough: authorize a key on the machine, and in the new image or user data.';

/** The finding for a failed login. Pure. */
export function loginFailure(
  instance: Pick<InstanceSurvey, 'id' | 'keyPair' | 'tags'>,
  error: Error,
  { cloud, via }: Pick<Account, 'cloud' | 'via'>,
): Finding {
  const unreachable = unreachableAdvice[via === undefined ? cloud.kind : 'via'];
  const remedy = error instanceof SshFailed ? [{ ...advice, unreachable }[error.failure]] : [];
  const lines = [...remedy, ...(instance.keyPair === null ? [withoutKeyPair] : [])];
  const next = lines.length === 0 ? {} : { next: lines.join('\n') };
  return {
    kind: 'refused',
    reason: 'ssh-failed',
    node: instanceLabel(instance),
    says: error.message,
    ...next,
  };
}
