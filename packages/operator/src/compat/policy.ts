// Released versions took the part of a policy as text. These wrappers accept both forms.
import type { PolicyDocument } from '@moult/aws';
import { CommandFailed, type ExitCode } from '@moult/service';
import * as parts from '../program/policy-parts.js';
import * as current from '../provisioned/commands/policy.js';

/** The options of `policy`. */
export interface PolicyRequest extends Omit<current.PolicyRequest, 'part'> {
  /** Number of the part to print, from 1, as text. Omit for the whole policy. */
  readonly part?: string | undefined;
}

type Part = number | string | undefined;

/**
 * Prints the least-privilege IAM policy for an operator of the cluster. Needs neither a cluster nor credentials.
 * @throws {CommandFailed} if the account or the part is invalid, or the whole policy is too large for IAM.
 */
export async function policy(
  options: Parameters<typeof current.policy>[0],
  request: Omit<PolicyRequest, 'part'> & { readonly part?: Part },
): Promise<ExitCode> {
  return current.policy(options, { ...request, part: parsePart(request.part) });
}

/**
 * Returns the document that `policy` prints: the part with this number, or else the whole policy.
 * @throws {CommandFailed} (1) if the whole policy is too large for IAM, or the part does not exist.
 */
export function policyToPrint(whole: PolicyDocument, part: Part): PolicyDocument {
  return parts.policyToPrint(whole, parsePart(part));
}

function parsePart(part: Part): number | undefined {
  if (typeof part !== 'string') return part;
  if (/^[1-9]\d*$/.test(part)) return Number(part);
  throw CommandFailed.of('invalid-input', 1, `--part: this policy has no part ${part}.`);
}
