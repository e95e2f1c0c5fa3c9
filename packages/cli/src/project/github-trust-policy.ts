const issuer = 'token.actions.githubusercontent.com';

/**
 * Ends the name of the GitHub environment for the jobs that wait for no reviewer, `plan` and `backup`. Moult's environments have no dot in
 * their names, so this is never the name of another one.
 */
export const unattendedSuffix = '.unattended';

/**
 * Safety rule: an environment's role trusts only the jobs of its two GitHub environments, and so neither a pull request nor another
 * environment. Pure. https://docs.github.com/actions/reference/security/oidc
 */
export function formatTrustPolicy(environment: string): string {
  const subjects = [environment, environment + unattendedSuffix].map(
    (name) => `repo:REPOSITORY:environment:${name}`,
  );
  const statement = {
    Effect: 'Allow',
    Principal: { Federated: `arn:aws:iam::ACCOUNT_ID:oidc-provider/${issuer}` },
    Action: 'sts:AssumeRoleWithWebIdentity',
    Condition: { StringEquals: { [`${issuer}:aud`]: 'sts.amazonaws.com', [`${issuer}:sub`]: subjects } },
  };
  return `${JSON.stringify({ Version: '2012-10-17', Statement: [statement] }, null, 2)}\n`;
}
