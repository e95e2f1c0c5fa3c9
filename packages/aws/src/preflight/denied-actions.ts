import { GetRoleCommand, type IAMClient, paginateSimulatePrincipalPolicy } from '@aws-sdk/client-iam';
import type { PolicyDocument, Statement } from '../permissions/policy-document.js';

/** The number of parallel IAM simulations. It is limited because an operator's policy has about a hundred actions, and IAM throttles bursts. */
const parallelCalls = 4;

/**
 * The sorted actions of a policy that IAM's simulator denies to a principal. The result ignores session and organisation policies, and may
 * list an action that is allowed on fewer resources. Rejects with IAM's error if the simulation is denied.
 * https://docs.aws.amazon.com/IAM/latest/APIReference/API_SimulatePrincipalPolicy.html
 */
export async function listDeniedActions(
  iam: IAMClient,
  { arn, policy }: { readonly arn: string; readonly policy: PolicyDocument },
): Promise<readonly string[]> {
  // The root user of an account may do everything, and IAM simulates only users, groups and roles.
  if (arn.endsWith(':root')) return [];
  const PolicySourceArn = await resolvePrincipal(iam, arn);
  const denied = new Set<string>();
  // One action per call: IAM answers InvalidInput to actions that need different authorization information.
  const questions = policy.Statement.flatMap((statement) =>
    statement.Action.map((action) => ({ PolicySourceArn, ActionNames: [action], ...questionOf(statement) })),
  );
  const simulate = async (question: (typeof questions)[number]): Promise<void> => {
    for await (const { EvaluationResults = [] } of paginateSimulatePrincipalPolicy({ client: iam }, question))
      for (const { EvalActionName = '', EvalDecision } of EvaluationResults)
        if (EvalDecision !== 'allowed') denied.add(EvalActionName);
  };
  for (let at = 0; at < questions.length; at += parallelCalls)
    await Promise.all(questions.slice(at, at + parallelCalls).map(simulate));
  return [...denied].sort();
}

/** Converts a statement to simulator input: its resources, and the context that its conditions require. */
function questionOf({ Resource, Condition = {} }: Statement): {
  readonly ResourceArns: string[];
  readonly ContextEntries: { ContextKeyName: string; ContextKeyValues: string[]; ContextKeyType: 'string' }[];
} {
  const wanted = Object.entries(Condition.StringEquals ?? {});
  // A condition key that only has to be present gets an arbitrary value in the simulation.
  const present = Object.entries(Condition.Null ?? {}).filter(([, absent]) => absent === 'false');
  const context = [...wanted, ...present.map(([key]) => [key, 'any'] as const)];
  return {
    ResourceArns: [...Resource],
    ContextEntries: context.map(([key, value]) => ({
      ContextKeyName: key,
      ContextKeyValues: [value],
      ContextKeyType: 'string',
    })),
  };
}

/** The ARN of the role behind a session. STS omits the role's path, so it is read from IAM. */
async function resolvePrincipal(iam: IAMClient, arn: string): Promise<string> {
  const [, role] = /:assumed-role\/([^/]+)\//.exec(arn) ?? [];
  if (role === undefined) return arn;
  const { Role } = await iam.send(new GetRoleCommand({ RoleName: role }));
  return Role?.Arn ?? arn;
}
