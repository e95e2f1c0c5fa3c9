import { isIPv4 } from 'node:net';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { fetchDirectly } from '../network/fetch-outside.js';
import type { Environment } from '../network/variables.js';
import { findUserJumpHost } from './user-ssh-route.js';

/** AWS's service that returns the caller's public IP address (AWS, "Authorize inbound traffic"). */
const checkIpUrl = 'https://checkip.amazonaws.com';

/** The timeout of the lookup (ms). */
const answerMs = 5_000;

/** A documentation address (RFC 5737) that stands for an instance that does not exist yet. Nothing is sent to it. */
const placeholderAddress = '203.0.113.1';

/**
 * The public IPv4 address from which this computer's direct SSH connections reach AWS. The lookup bypasses any HTTPS proxy, whose address
 * it would otherwise return. Rejects with an Error that explains why the user must supply the address.
 */
export async function findEgressAddress(environment: Environment): Promise<string> {
  const signal = AbortSignal.timeout(answerMs);
  const answer = await fetchDirectly(checkIpUrl, { signal }, environment)
    .then((response) => response.text())
    .catch((cause: unknown) => {
      const says = errorMessage(cause);
      throw new Error(`${checkIpUrl} does not answer without a proxy, and SSH uses no proxy (${says})`, {
        cause,
      });
    });
  const address = answer.trim();
  if (isIPv4(address)) return address;
  throw new Error(`${checkIpUrl} returned no IP address`);
}

/**
 * Rejects if the user's SSH configuration routes to instances through a jump host, because the instances would then see the jump host's
 * address and not this computer's. `ssh` is the environment for running `ssh`. `host` is the instance's address, if known.
 */
export async function refuseJump(
  ssh: Environment,
  { user, host = placeholderAddress }: { readonly user: string; readonly host?: string },
): Promise<void> {
  const jump = await findUserJumpHost(ssh, { host, port: 22, user });
  if (jump === null) return;
  throw new Error(`your SSH configuration uses ${jump}, whose address Moult does not know`);
}
