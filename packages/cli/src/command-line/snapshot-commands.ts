import { withConfigFlags } from '@moult/operator/internal/flags';
import type { Command } from 'commander';
import type { MoultInvocation } from './cluster-commands.js';
import { exampleText } from './examples.js';
import { resultOption } from './output-options.js';

/** Adds `snapshot decrypt` to the `moult` command. */
export function addSnapshotCommands(program: Command, invocation: MoultInvocation): void {
  const command = program
    .command('snapshot')
    .description('decrypt a snapshot that an upgrade saved on this machine')
    .addHelpText('after', exampleText('moult', 'snapshot', 'decrypt FILE --out /tmp/plain.snap'))
    .command('decrypt <file>')
    .description("write a snapshot's content to a new file; the cluster need not exist")
    .requiredOption('--out <file>', 'the file to create')
    .addOption(resultOption);
  withConfigFlags(command, ['cloud', 'region', 'stateBucket', 'stateBucketOwner']).action(
    async (file: string, options: Readonly<Record<string, unknown>> & { readonly out: string }) => {
      // The command's implementation is loaded on demand, to keep `--help` fast.
      const { decryptSnapshot, adoptedHints } = await import('@moult/operator/internal');
      const { processFrontend } = await import('../output/process-frontend.js');
      const hints = adoptedHints('CLUSTER', { ...invocation, options });
      await decryptSnapshot(
        { frontend: processFrontend(), ...invocation, options, hints },
        { file, out: options.out },
      );
    },
  );
}
