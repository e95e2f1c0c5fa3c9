import { certificateAdvice } from '@moult/aws/internal';
import { BuildRefused } from '@moult/image-builder';
import { CommandFailed, type Reason } from '@moult/service';
import { z } from 'zod';
import type { NextStep } from '@moult/service/internal';
import { ConfigUnreadable } from '../account/settings/load.js';
import { TerraformFailed } from '../provisioned/terraform/terraform.js';
import { credentialsFailed } from '../account/open-account.js';

/** Converts any error to a failure with sentences, reason codes and an exit code. `again` follows a failure of Terraform. Pure. */
export function toFailure(error: unknown, again?: NextStep): CommandFailed {
  if (error instanceof CommandFailed) return error;
  if (error instanceof TerraformFailed) {
    const sentences = [`terraform: ${error.message}`, error.advice, `log:  ${error.log}`];
    return CommandFailed.of('terraform-failed', 1, sentences, again);
  }
  if (!(error instanceof Error)) return CommandFailed.of('unexpected-error', 1, String(error));
  if (error.name === 'AbortError')
    return CommandFailed.of('interrupted', 130, `${error.message}; to resume, run the same command again.`);
  if (error.name === 'CredentialsProviderError') return credentialsFailed(error);
  if (error instanceof z.ZodError) return CommandFailed.ofInput(describeIssues(error));
  const isPlain =
    error instanceof ConfigUnreadable || error instanceof BuildRefused || error.name === 'Error';
  const sentence = isPlain ? error.message : `${error.name}: ${error.message}`;
  return CommandFailed.of(classifyError(error), 1, sentence, certificateAdvice(error) ?? undefined);
}

function classifyError(error: Error): Reason {
  if (error instanceof BuildRefused) return error.kind;
  // The service probe packages cannot import CommandFailed, so they set the reason code on a plain Error.
  if ('reason' in error && error.reason === 'secret-missing') return error.reason;
  return error instanceof ConfigUnreadable ? 'invalid-input' : 'unexpected-error';
}

/** One sentence per schema violation, which names its field. */
function describeIssues({ issues }: z.ZodError): readonly string[] {
  return issues.map(({ path, message }) => `${path.length === 0 ? 'input' : path.join('.')}: ${message}.`);
}
