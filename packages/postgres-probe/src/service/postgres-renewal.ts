import { etcdService as etcd } from '@moult/etcd-probe';
import { CommandFailed, type RotationContext, type RotationStep, type Rotation } from '@moult/service';

const { next, says, write } = etcd.renewal;

/**
 * Rotates the certificates that PostgreSQL, Patroni and their etcd share, in the same stages as for an etcd cluster. Applications verify
 * PostgreSQL with their own copy of the CA certificate, so the nodes switch to new certificates only after the operator confirms that
 * applications have the new CA.
 */
export const postgresRenewal: Rotation = {
  plan: () =>
    Promise.resolve([
      'PostgreSQL gets new certificates and certificate authorities (CAs). Every node is replaced three times, one at a time:',
      `  1. ${says('both-trusted')}; then every application needs a new ca.pem, and the command stops`,
      `  2. ${says('new-certificates')}`,
      `  3. ${says('new-trusted')}`,
    ]),
  next,
  // Safety rule: neither a rotation nor its rollback may continue while applications' CA files lack the CA of the primary's next
  // certificate, because they would be locked out.
  check: (secrets, step, place) => {
    const refused = rotationBlocker(secrets.path, step, place);
    return refused === null ? Promise.resolve() : Promise.reject(refused);
  },
  write: (secrets, step, { description, now }) => write(secrets, step, { nodes: description.nodes, now }),
  says,
  isOffline: true,
  afterwards:
    'Applications also trust the old CA until they get new files: give each of them the new ca.pem once more.',
};

function rotationBlocker(folder: string, step: RotationStep, place: RotationContext): CommandFailed | null {
  const { applications, typed } = place;
  const file = `${folder}-outputs/authority`;
  if (step.from === 'both-trusted' && step.to === 'new-certificates' && applications !== 'ready')
    return CommandFailed.of(
      'applications-not-ready',
      4,
      [
        'Applications that trust only the old CA would be locked out in the next stage.',
        `Give each of them the new ca.pem, with both CAs, from the SSM parameter ${file}. Moult cannot see which file an application uses: run the next command only when all of them use the new one.`,
      ],
      typed?.other('renew-certificates', '--applications-ready'),
    );
  // Refuse a rollback once the nodes trust only the new CA. From then on the `outputs` command publishes only that CA, so applications may
  // no longer trust the old one.
  if (step.from === 'new-trusted' && step.to === 'new-certificates')
    return CommandFailed.of(
      'too-late-to-undo',
      4,
      'The last stage has begun, and applications may trust only the new CA, so the rotation cannot be undone.',
      typed?.other('renew-certificates'),
    );
  return null;
}
