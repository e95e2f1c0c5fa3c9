import { partitionOf } from './region.js';

/** The statement ID by which `status` recognizes a role that has the denial. */
export const parameterDenialId = 'DenyOtherParameters';

const capitals = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';
const otherCharacters = 'abcdefghijklmnopqrstuvwxyz0123456789_.-/';

/**
 * The patterns of the parameters that are not Moult's, such as the configuration of a monitoring agent.
 *
 * One statement cannot have both `Resource` and `NotResource`, and IAM's patterns have no negation. So the list has each way in which a name
 * can differ from `mou`. All of `moult/` would exceed the 10,240 characters of a role's inline policies. Tags cannot replace the list,
 * because a secret that was restored by hand has none.
 */
function listForeignNames(): readonly string[] {
  const continueExcept = (prefix: string, characters: string, next: string): readonly string[] =>
    Array.from(characters.replace(next, ''), (character) => `${prefix}${character}*`);
  return [
    ...continueExcept('', capitals + otherCharacters.replace('/', ''), 'm'),
    ...continueExcept('m', otherCharacters, 'o'),
    ...continueExcept('mo', otherCharacters, 'u'),
  ];
}

/**
 * Safety rule: whatever other policies the role has, a node reads none of Moult's parameters but its cluster's secrets and the published
 * outputs. AWS's AmazonSSMManagedInstanceCore allows reading every parameter. The parent paths are denied too, because a recursive
 * GetParametersByPath ignores a denial of the children. `own` is the ARN of the cluster's folder.
 */
export function buildParameterDenial(own: string, region: string): readonly object[] {
  const anywhere = (name: string): string => `arn:${partitionOf(region)}:ssm:*:*:parameter/${name}`;
  const outputs = anywhere('moult/*/*-outputs');
  return [
    {
      Sid: parameterDenialId,
      Effect: 'Deny',
      Action: ['ssm:GetParameter*'],
      NotResource: [own, `${own}/*`, outputs, `${outputs}/*`, ...listForeignNames().map(anywhere)],
    },
    // A wildcard matches slashes too, so the pattern of the outputs' folders also matches a secret whose name ends like one.
    {
      Sid: 'DenySecretsNamedLikeOutputs',
      Effect: 'Deny',
      Action: ['ssm:GetParameter', 'ssm:GetParameterHistory', 'ssm:GetParameters'],
      Resource: [outputs],
    },
  ];
}
