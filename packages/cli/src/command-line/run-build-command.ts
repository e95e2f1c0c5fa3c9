import { commandEnvironment } from '@moult/aws';
import { onInterrupt } from '@moult/image-builder';
import { buildImages, type DefinedInvocation, openBuildContext, withDefinitionKeys } from '@moult/operator';
import { say } from '@moult/operator/errors';
import { CommandFailed } from '@moult/service';

/** Runs `moult build` for one environment, or for all. The first Ctrl-C stops a build and removes its resources. Returns the exit code. */
export async function runBuildCommand(
  given: DefinedInvocation,
  environment: string | undefined,
): Promise<number> {
  const invocation = { ...given, environment: commandEnvironment(given.environment) };
  using interrupt = onInterrupt(say);
  const { signal } = interrupt;
  try {
    await buildImages({ invocation, environment, say, open: (first) => openBuildContext(first, signal) });
    return 0;
  } catch (error) {
    if (!signal.aborted) throw withDefinitionKeys(error);
    throw CommandFailed.of(
      'interrupted',
      130,
      'The build was interrupted. To resume, run the same command again.',
    );
  }
}
