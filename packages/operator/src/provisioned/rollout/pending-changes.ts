import { cautionLine } from '../../messages/plan-lines.js';
import { warnOfMissingDenial } from '../stack/role-denial.js';
import type { PlannedChange } from '../terraform/messages.js';
import type { AccountSession } from '../session/cluster-session.js';

/**
 * Describes what Terraform would still change after a run. A stack that an older Moult has applied for the run lacks a denial in the nodes'
 * role. That was no part of the run, so it is only a warning, and the result is null if nothing else is pending.
 */
export async function listPending(
  session: AccountSession,
  {
    changes,
    partlyCreated,
  }: { readonly changes: readonly PlannedChange[]; readonly partlyCreated: readonly string[] },
): Promise<readonly string[] | null> {
  const isOnlyRole =
    partlyCreated.length === 0 &&
    changes.length === 1 &&
    changes.every(({ action, address }) => action === 'update' && address.startsWith('aws_iam_role_policy.'));
  const [warning] = isOnlyRole ? await warnOfMissingDenial(session, session.hints.other('upgrade').text) : [];
  if (warning !== undefined) {
    session.say(cautionLine(warning));
    return null;
  }
  return [
    ...partlyCreated.map((address) => `${address} is only partly created`),
    ...changes.map(({ action, address }) => `terraform would ${action} ${address}`),
  ];
}
