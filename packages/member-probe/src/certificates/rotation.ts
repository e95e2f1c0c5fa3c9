import {
  CommandFailed,
  type Rotation,
  type RotationContext,
  type RotationStep,
  type SecretStore,
} from '@moult/service';
import { stageAfter, stageNamed, stageSays } from './renewal-stages.js';

/**
 * Creates the rotation of a CA of which applications have their own copy. The nodes switch to new certificates only after the operator
 * confirms that applications have the new CA. `summary` is the plan's first sentence.
 */
export function createAuthorityRotation(summary: string, write: Rotation['write']): Rotation {
  return {
    plan: () =>
      Promise.resolve([
        `${summary} Every node is replaced three times, one at a time:`,
        `  1. ${stageSays('both-trusted')}; then every application needs a new ca.pem, and the command stops`,
        `  2. ${stageSays('new-certificates')}`,
        `  3. ${stageSays('new-trusted')}`,
      ]),
    next: (stage, direction) => stageAfter(stageNamed(stage), direction),
    // Safety rule: neither a rotation nor its rollback may continue while applications' CA files lack the CA of a member's next
    // certificate, because they would be locked out.
    check: (secrets, step, place) => {
      const refused = rotationBlocker(secrets.path, step, place);
      return refused === null ? Promise.resolve() : Promise.reject(refused);
    },
    write,
    says: stageSays,
    isOffline: true,
    afterwards:
      'Applications also trust the old CA until they get new files: give each of them the new ca.pem once more.',
  };
}

function rotationBlocker(folder: string, step: RotationStep, place: RotationContext): CommandFailed | null {
  const { applications, suggest } = place;
  const file = `${folder}-outputs/authority`;
  if (step.from === 'both-trusted' && step.to === 'new-certificates' && applications !== 'ready')
    return CommandFailed.of(
      'applications-not-ready',
      4,
      [
        'Applications that trust only the old CA would be locked out in the next stage.',
        `Give each of them the new ca.pem, with both CAs, from the SSM parameter ${file}. Moult cannot see which file an application uses: run the next command only when all of them use the new one.`,
      ],
      suggest?.('renew-certificates', '--applications-ready'),
    );
  // Refuse a rollback once the nodes trust only the new CA. From then on the `outputs` command publishes only that CA, so applications may
  // no longer trust the old one.
  if (step.from === 'new-trusted' && step.to === 'new-certificates')
    return CommandFailed.of(
      'too-late-to-undo',
      4,
      'The last stage has begun, and applications may trust only the new CA, so the rotation cannot be undone.',
      suggest?.('renew-certificates'),
    );
  return null;
}

/** Writes all stages of a rotation at once, for members that no longer accept each other anyway. */
export async function writeAllStages(
  rotation: Rotation,
  secrets: SecretStore,
  context: RotationContext,
): Promise<void> {
  let from: string | null = null;
  do {
    const to = rotation.next(from, 'forward');
    await rotation.write(secrets, { from, to }, context);
    from = to;
  } while (from !== null);
}
