import type { CommandHints } from '../render/command-hints.js';
import { TerraformFailed } from '../provisioned/terraform/terraform.js';
import { CommandFailed } from '@moult/service';

/** An error that knows nothing of the command line, with the command that goes on after it. Pure. */
export function withNext(error: unknown, typed: CommandHints): unknown {
  if (error instanceof TerraformFailed) {
    return CommandFailed.of(
      'terraform-failed',
      1,
      [`terraform: ${error.message}`, error.advice, `log:  ${error.log}`],
      typed.again,
    );
  }
  if (error instanceof Error && error.name === 'AbortError') {
    const sentence = `${error.message}; to resume, run the same command again.`;
    return CommandFailed.of('interrupted', 130, sentence, typed.again);
  }
  return error;
}
