import { errorMessage } from '@moult/rolling-upgrade/internal';
import { sweep } from './sweep.js';

/**
 * Removes leftovers again after the build, because resources that a dead build had just created may not have been visible at the start.
 * Errors and interrupts are only reported as a note.
 */
export async function sweepAgain(
  ec2: Parameters<typeof sweep>[0],
  world: Parameters<typeof sweep>[1],
  context: Pick<Parameters<typeof sweep>[2], 'watch' | 'signal'>,
): Promise<void> {
  try {
    await sweep(ec2, world, { ...context, ignoreRunningBuilds: true });
  } catch (error) {
    const why = errorMessage(error);
    context.watch({
      kind: 'note',
      text: `skipped the final cleanup, which the next build will do: ${why}`,
    });
  }
}
