import { commandEnvironment } from '@moult/aws/internal';
import { onInterrupt } from '@moult/image-builder/internal';
import {
  buildFromScript,
  buildImages,
  type DefinedInvocation,
  openBuildContext,
} from '@moult/operator/internal';
import { CommandFailed } from '@moult/service';
import { say, recordResult, printText } from '../output/say.js';
import { processFrontend } from '../output/process-frontend.js';

/** The options that ask for a build from an install script, which needs no cluster definition. */
const scriptOptions = ['base', 'script', 'name', 'user', 'rootSize'];

/** Runs `moult build` for an install script, one environment, or all. The first Ctrl-C stops a build and removes its resources. Returns the exit code. */
export async function runBuildCommand(
  given: DefinedInvocation,
  environment: string | undefined,
): Promise<number> {
  const invocation = { ...given, environment: commandEnvironment(given.environment) };
  const fromScript = scriptOptions.some((option) => option in given.options);
  if (fromScript && environment !== undefined)
    throw CommandFailed.ofInput('A build from --base and --script takes no environment.');
  using interrupt = onInterrupt(say);
  const { signal } = interrupt;
  const frontend = processFrontend();
  try {
    if (fromScript) {
      const imageId = await buildFromScript(invocation, signal, frontend);
      recordResult({ images: [{ imageId }] });
      printText(`${imageId}\n`);
    } else
      await buildImages({
        invocation,
        environment,
        say,
        frontend,
        open: (first) => openBuildContext(first, signal, frontend),
      });
    return 0;
  } catch (error) {
    if (!signal.aborted) throw error;
    throw CommandFailed.of(
      'interrupted',
      130,
      'The build was interrupted. To resume, run the same command again.',
    );
  }
}
