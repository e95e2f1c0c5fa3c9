import { Command } from 'commander';
import { builtInServices } from '../built-in.js';
import type { ClusterRelease } from '@moult/operator/internal';
import { withConfigFlags } from '@moult/operator/internal/flags';
import { exampleText } from './examples.js';
import { releaseCommands } from './release-commands.js';
import { runProgram } from './run-program.js';

/** A release that is loaded on demand, to keep `--help` fast. */
export interface ReleaseToLoad extends Pick<ClusterRelease, 'image' | 'name' | 'package'> {
  readonly load: () => Promise<ClusterRelease>;
}

/** Runs the command line of one release: `infra-v1 create`, `infra-v2 upgrade`. Returns the exit code. */
export async function releaseProgram(
  release: ClusterRelease | ReleaseToLoad,
  args: readonly string[],
  environment: NodeJS.ProcessEnv = process.env,
): Promise<number> {
  // Suppresses the AWS SDK's warning about Node.js versions, which concerns Moult's maintainers and not operators.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  const { name, image, package: published } = release;
  return runProgram((ended) => {
    const top = new Command(name)
      .description(
        `creates a cluster with the image ${image.name} ${image.version}, and upgrades it; its data stays`,
      )
      .version(published.version);
    for (const one of releaseCommands) {
      const command = top.command(one.name).description(one.says);
      for (const option of one.options) command.addOption(option);
      withConfigFlags(command).addHelpText('after', exampleText(`ENV=prod ${name}`, one.name));
      if (one.operands !== undefined) command.argument(one.operands.are, one.operands.says);
      command.action(async () => {
        const { args: operands } = command;
        const options: Readonly<Record<string, unknown>> = command.opts();
        const [loaded, { runReleaseCommand: work }] = await Promise.all([
          'load' in release ? release.load() : release,
          import('./run-release-command.js'),
        ]);
        ended(
          await work(one.name, {
            release: loaded,
            args: args.slice(1),
            environment,
            options,
            operands,
            serviceNames: builtInServices.map((service) => service.name),
          }),
        );
      });
    }
    return top;
  }, args);
}
