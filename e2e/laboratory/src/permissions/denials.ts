import { allows, type PolicyRequest, type EvaluatedPolicy, type PolicyDocument } from '@moult/aws/internal';
import type { CallRecord } from '@moult/local-cloud/internal';
import { listAuthorizations } from './authorizations.js';
import { type Location, unknownResource } from './ec2-authorizations.js';

/** Returns the policies of a principal; undefined for an administrator, such as the test itself. */
export type FindPolicies = (principal: string) => readonly PolicyDocument[] | undefined;

/** Actions that need no permission: AWS allows the first to everyone, and Moult creates the state bucket only on a local cloud. */
const exempt: ReadonlySet<string> = new Set(['sts:GetCallerIdentity', 's3:CreateBucket']);

/**
 * Describes the calls that IAM would have denied, without duplicates. A node has the inline policies that its role had at the time of the
 * call, so `calls` must be complete and in order. Pure.
 */
export function listDenials(
  calls: Iterable<CallRecord>,
  location: Location,
  findPolicies: FindPolicies,
): readonly string[] {
  const paths = new Map<string, string>();
  const roles = new Map<string, Map<string, EvaluatedPolicy>>();
  const denials = new Set<string>();
  for (const call of calls) {
    if (call.service === 'iam') trackRoles(call, paths, roles);
    const principal = call.caller.principal?.replace(/^(role\/.+)\/i-\w+$/, '$1') ?? '';
    const inline = roles.get(principal);
    const policies = inline === undefined ? findPolicies(principal) : [...inline.values()];
    // A call with an expired key is rejected before its action is read.
    if (policies === undefined || call.action === '') continue;
    for (const { action, resource, context } of listAuthorizations(call, { ...location, paths })) {
      const asked = { action, resource, context: { ...context, 'aws:CurrentTime': call.time } };
      if (!isAllowed(policies, asked)) denials.add(`${principal}: ${action} on ${resource}`);
    }
  }
  return [...denials];
}

function trackRoles(
  { action, parameters }: CallRecord,
  paths: Map<string, string>,
  roles: Map<string, Map<string, EvaluatedPolicy>>,
): void {
  const {
    RoleName = '',
    InstanceProfileName = RoleName,
    Path,
    PolicyName = '',
    PolicyDocument: text = '',
  } = parameters;
  if (Path !== undefined) paths.set(InstanceProfileName, Path);
  const inline = roles.get(`role/${RoleName}`) ?? new Map<string, EvaluatedPolicy>();
  // The stack's own policy has the role's name. It stays, because instances may still be shutting down when Terraform deletes it.
  if (action === 'DeleteRolePolicy' && PolicyName !== RoleName) inline.delete(PolicyName);
  if (action !== 'PutRolePolicy' || (inline.size === 0 && PolicyName !== RoleName)) return;
  const { Version, Statement } = JSON.parse(text) as EvaluatedPolicy;
  // IAM also accepts a single action or resource instead of a list.
  const statements = Statement.map((one) =>
    one.Effect === 'Deny' ? one : { ...one, Action: [one.Action].flat(), Resource: [one.Resource].flat() },
  );
  roles.set(`role/${RoleName}`, inline.set(PolicyName, { Version, Statement: statements }));
}

function isAllowed(policies: readonly EvaluatedPolicy[], asked: PolicyRequest): boolean {
  if (exempt.has(asked.action)) return true;
  const Statement = policies
    .flatMap((policy) => policy.Statement)
    .map((one) => (asked.resource === unknownResource ? { ...one, Resource: ['*'], Condition: {} } : one));
  return allows({ Version: '2012-10-17', Statement }, asked);
}
