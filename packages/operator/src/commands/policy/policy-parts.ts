import type { PolicyDocument } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';

/**
 * Size limit of a managed policy in characters, not counting white space.
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
 */
const managedPolicyLimit = 6_144;

/** Splits a policy between statements into documents that each fit a managed policy. A policy that fits stays whole. Pure. */
export function policyParts({ Version, Statement }: PolicyDocument): readonly PolicyDocument[] {
  const parts: PolicyDocument[] = [];
  for (const statement of Statement) {
    const last = parts.at(-1);
    const joined = { Version, Statement: [...(last?.Statement ?? []), statement] };
    if (last !== undefined && sizeOf(joined) <= managedPolicyLimit) parts[parts.length - 1] = joined;
    else parts.push({ Version, Statement: [statement] });
  }
  return parts;
}

/**
 * Returns the document that `policy` prints: the part with this number, from 1, or else the whole policy.
 * @throws {CommandFailed} (1) if the whole policy is too large for IAM, or the part does not exist.
 */
export function policyToPrint(policy: PolicyDocument, part: number | undefined): PolicyDocument {
  const parts = policyParts(policy);
  const flags = parts.map((_, index) => `--part ${String(index + 1)}`);
  if (part === undefined) {
    if (parts.length <= 1) return policy;
    // Statement IDs are only labels, so a policy that is slightly too large loses them instead of being split.
    const unlabelled = {
      ...policy,
      Statement: policy.Statement.map(omitLabel),
    };
    if (sizeOf(unlabelled) <= managedPolicyLimit) return unlabelled;
    throw CommandFailed.of(
      'policy-too-large',
      1,
      `The policy has ${String(sizeOf(policy))} characters, and IAM allows ${String(managedPolicyLimit)} in a managed policy. ` +
        `Run this command with ${flags.join(', then with ')}, and attach all ${String(parts.length)} policies.`,
    );
  }
  const chosen = parts[part - 1];
  if (chosen !== undefined) return chosen;
  throw CommandFailed.ofInput(`--part: this policy has no part ${String(part)}. Use ${flags.join(' or ')}.`);
}

type Statement = PolicyDocument['Statement'][number];

function omitLabel(statement: Statement): Statement {
  const { Sid: _, ...unlabelled } = statement;
  return unlabelled;
}

function sizeOf(policy: PolicyDocument): number {
  return JSON.stringify(policy).length;
}
