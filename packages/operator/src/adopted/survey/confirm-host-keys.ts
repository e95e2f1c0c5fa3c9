import { fingerprint, type HostKey, type InstanceSurvey, shownHostKey } from '@moult/aws';
import type { Account } from '../cluster/account.js';
import { notOpened, type Target } from './enter-machine.js';
import type { Finding } from './finding.js';
import { instanceLabel } from './instances.js';

/** A machine whose host key nothing here knows. */
export interface UnknownMachine {
  readonly instance: InstanceSurvey;
  readonly target: Target;
}

/** One whose host key a person has found right. */
export interface ConfirmedMachine extends UnknownMachine {
  readonly key: HostKey;
}

/** Who is asked. */
export interface KeysAsked {
  readonly user: string | null;
  /** Asks a person whether these fingerprints are right; null where nobody can be asked. `--yes` is no answer to it. */
  readonly confirmKeys: ((lines: readonly string[]) => Promise<boolean>) | null;
}

/** Shows the fingerprints of machines that nothing here knows, all at once. */
export async function confirmHostKeys(
  unknown: readonly UnknownMachine[],
  { confirmKeys, user }: KeysAsked,
  account: Pick<Account, 'cloud' | 'interrupts' | 'via'>,
): Promise<{ readonly confirmed: readonly ConfirmedMachine[]; readonly findings: readonly Finding[] }> {
  const refused = ({ instance, target }: UnknownMachine): Finding => ({
    kind: 'refused',
    reason: 'host-key-unknown',
    node: instanceLabel(instance),
    says: 'its host key is in no known_hosts file and not on its console.',
    next: `Log in once, and compare the fingerprint: ssh ${user ?? 'USER'}@${target.host}`,
  });
  if (unknown.length === 0 || confirmKeys === null) return { confirmed: [], findings: unknown.map(refused) };
  const shown = await Promise.all(
    unknown.map(({ instance, target }) =>
      // Nobody is logged in to, so any name will do.
      shownHostKey({ ...target, user: user ?? 'admin' }, account.interrupts.first).then(
        (key): ConfirmedMachine => ({ instance, target, key }),
        (error: unknown) =>
          notOpened(instance, error instanceof Error ? error : new Error(String(error)), account),
      ),
    ),
  );
  const keys = shown.flatMap((one) => ('key' in one ? [one] : []));
  const failures = shown.flatMap((one) => ('key' in one ? [] : [one]));
  const lines = keys.map(
    ({ target, key }) => `${target.name}: ${key.type} ${fingerprint(Buffer.from(key.blob, 'base64'))}`,
  );
  const isRight = keys.length > 0 && (await confirmKeys(lines));
  return {
    confirmed: isRight ? keys : [],
    findings: [...failures, ...(isRight ? [] : keys.map(refused))],
  };
}
