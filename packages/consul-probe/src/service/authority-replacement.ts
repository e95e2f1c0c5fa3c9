import { setTimeout as sleep } from 'node:timers/promises';
import { consulAccess } from '../access/consul-access.js';
import { CommandFailed, type Rotation } from '@moult/service';
import { certificatesFrom, openOperatorSecrets } from './server-certificates.js';

/**
 * SSM can recreate a parameter only this long after its deletion (ms).
 * https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_DeleteParameters.html
 */
const deletedMs = 30_000;

const { next, outdated, says, write } = consulAccess.replaceAuthority;

/**
 * Rotates the CA of Consul's servers and applications: trust both CAs, switch to certificates of the new one, then stop trusting the old one. Every
 * server is replaced at each stage.
 */
export function replaceAuthority(afterDeletionMs: number = deletedMs): Rotation {
  return {
    plan: () =>
      Promise.resolve([
        'Consul gets a new certificate authority (CA). Every server is replaced three times, one at a time:',
        `  1. ${says('authority-trusted')}; then every application needs new certificate files`,
        `  2. ${says('authority-certified')}`,
        `  3. ${says('authority-alone')}`,
      ]),
    next,
    check: async (secrets, step, place) => {
      const [first, ...more] = await outdated(await openOperatorSecrets(secrets, place), step);
      if (first === undefined) return;
      throw CommandFailed.of(
        'applications-not-ready',
        4,
        [
          `These applications have certificates from the CA that the next stage stops trusting, and would be locked out: ${[first, ...more].join(', ')}.`,
          'Run access issue for each, and restart the application and its agent with the new files. For one that no longer exists, run access end. Moult cannot see which files an application uses.',
        ],
        place.suggest?.('access', `issue ${first}`),
      );
    },
    write: async (secrets, step, place) => {
      const { description, now } = place;
      const stores = { servers: secrets, operators: await openOperatorSecrets(secrets, place) };
      return write(stores, step, {
        servers: description.nodes,
        certificates: certificatesFrom(now, description.environment),
        deleted: () => sleep(afterDeletionMs),
      });
    },
    says,
    isOffline: true,
    afterwards:
      'Applications also trust the old CA until they get new files: run access issue for each once more.',
  };
}
