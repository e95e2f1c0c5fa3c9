import { fingerprint, type HostKey, type InstanceSurvey, readPresentedHostKey } from '@moult/aws/internal';
import type { Account } from '../cluster/account.js';
import { loginFailure, type Target, withoutKeyPair } from './enter-machine.js';
import type { Finding } from './finding.js';
import { instanceLabel } from './instances.js';

/** A machine with an unknown host key. */
export interface UnknownMachine {
  readonly instance: InstanceSurvey;
  readonly target: Target;
}

/** A machine whose host key the operator has confirmed. */
export interface ConfirmedMachine extends UnknownMachine {
  readonly key: HostKey;
}

/** The login user and the prompt for host keys. */
export interface HostKeyOptions {
  readonly user: string | null;
  /** Prompts to confirm these fingerprints; null without a terminal. `--yes` does not skip it. */
  readonly confirmKeys: ((lines: readonly string[]) => Promise<boolean>) | null;
}

/** Prompts once to confirm the fingerprints of all unknown machines. */
export async function confirmHostKeys(
  unknown: readonly UnknownMachine[],
  { confirmKeys, user }: HostKeyOptions,
  account: Pick<Account, 'cloud' | 'interrupts' | 'via'>,
): Promise<{ readonly confirmed: readonly ConfirmedMachine[]; readonly findings: readonly Finding[] }> {
  const refused = ({ instance, target }: UnknownMachine): Finding => ({
    kind: 'refused',
    reason: 'host-key-unknown',
    node: instanceLabel(instance),
    says: 'its host key is in no known_hosts file and not on its console.',
    next: `Log in once, and compare the fingerprint: ssh ${user ?? 'USER'}@${target.host}${instance.keyPair === null ? `\n${withoutKeyPair}` : ''}`,
  });
  if (unknown.length === 0 || confirmKeys === null) return { confirmed: [], findings: unknown.map(refused) };
  const shown = await Promise.all(
    unknown.map(({ instance, target }) =>
      // Only the host key is fetched and no login takes place, so any user name works.
      readPresentedHostKey({ ...target, user: user ?? 'admin' }, account.interrupts.first).then(
        (key): ConfirmedMachine => ({ instance, target, key }),
        (error: unknown) =>
          loginFailure(instance, error instanceof Error ? error : new Error(String(error)), account),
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
