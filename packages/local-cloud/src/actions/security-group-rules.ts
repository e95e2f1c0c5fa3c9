import type { Context, ParsedXml } from '../context.js';
import { applyAndEnforce } from '../firewall/in-force.js';
import { checkRules, ruleParams, type GroupPair, type Permission } from '../model/permission-params.js';
import { omit } from '../model/omit.js';
import { tagsFor, tagSpecifications } from '../model/tag-params.js';
import { items, type XmlNode } from '../protocol/answer.js';
import { ApiError } from '../protocol/error.js';
import { ids, list } from '../protocol/params.js';
import { flatten, type ParamNode } from '../protocol/query.js';
import { leaf, members } from '../protocol/read-xml.js';
import { defineAction, type Action } from './action.js';

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_AuthorizeSecurityGroupIngress.html */
export const authorizeSecurityGroupIngress: Action = authorizing('AuthorizeSecurityGroupIngress');

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_AuthorizeSecurityGroupEgress.html */
export const authorizeSecurityGroupEgress: Action = authorizing('AuthorizeSecurityGroupEgress');

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_RevokeSecurityGroupIngress.html */
export const revokeSecurityGroupIngress: Action = revoking('RevokeSecurityGroupIngress');

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_RevokeSecurityGroupEgress.html */
export const revokeSecurityGroupEgress: Action = revoking('RevokeSecurityGroupEgress');

/** Defines an action that adds rules. moto stores them, and the instances' firewalls are updated before the call returns. */
function authorizing(name: string): Action {
  return defineAction({
    name,
    params: { ...ruleParams, TagSpecification: tagSpecifications },
    check: (_context, params) => {
      checkRules(params, undefined);
      tagsFor(params.TagSpecification, ['security-group-rule']);
    },
    async run(context, params, call) {
      const { plane, store } = context;
      const asked = await withGroupId(context, params, call.params);
      const answer = await applyAndEnforce(context, () => plane.ec2(name, asked));
      const rules = members(answer, 'securityGroupRuleSet').map((rule): XmlNode => {
        const description = askedFor(params.IpPermissions ?? [], rule);
        if (description === undefined) return rule;
        store.descriptions.set(leaf(rule, 'securityGroupRuleId'), description);
        return { ...(rule as XmlNode), description };
      });
      return { ...(answer as XmlNode), securityGroupRuleSet: items(rules) };
    },
  });
}

/** Defines an action that revokes rules, by their content or by their ids. */
function revoking(name: string): Action {
  return defineAction({
    name,
    params: { ...ruleParams, SecurityGroupRuleId: list(ids.groupRule) },
    check: (_context, params) => checkRules(params, params.SecurityGroupRuleId),
    async run(context, params, call) {
      const asked = await withGroupId(context, params, call.params);
      return applyAndEnforce(context, () => context.plane.ec2(name, asked));
    },
  });
}

/** The parameters that identify a security group. */
interface GroupReference {
  readonly GroupId?: string | undefined;
  readonly GroupName?: string | undefined;
}

/** Resolves a security group's id. As on EC2, a name refers to a group in the default VPC. */
export async function resolveGroupId({ plane, networks }: Context, group: GroupReference): Promise<string> {
  const { GroupId: id, GroupName: name } = group;
  if ((id === undefined) === (name === undefined)) {
    throw new ApiError('MissingParameter', 'The request must contain the parameter groupName or groupId');
  }
  if (name === undefined) return id ?? '';
  const isDefault = { 'Filter.1.Name': 'is-default', 'Filter.1.Value.1': 'true' };
  const [vpc] = members(await plane.ec2('DescribeVpcs', isDefault), 'vpcSet');
  const [found] = await networks.groups(leaf(vpc, 'vpcId'), { ids: [], names: [name] });
  return found?.id ?? '';
}

/** Replaces the group name with its id, because moto would match the name in any VPC. */
async function withGroupId(
  context: Context,
  group: GroupReference,
  params: ParamNode,
): Promise<Record<string, string>> {
  return { ...everyPort(flatten(omit(params, 'GroupName'))), GroupId: await resolveGroupId(context, group) };
}

/** Fills in missing ports with -1 (all), because EC2 accepts rules without ports but moto does not. */
function everyPort(flat: Readonly<Record<string, string>>): Record<string, string> {
  const filled: Record<string, string> = { ...flat };
  for (const [name, protocol] of Object.entries(flat)) {
    if (!name.endsWith('IpProtocol') || protocol === '-1') continue;
    for (const port of ['FromPort', 'ToPort']) filled[name.replace(/IpProtocol$/, port)] ??= '-1';
  }
  return filled;
}

/** Finds the description that the request gave to a rule that refers to another security group. moto drops it for such rules only. */
function askedFor(asked: readonly Permission[], rule: ParsedXml): string | undefined {
  const group = leaf(rule, 'referencedGroupInfo', 'groupId');
  if (group === '') return undefined;
  const permission = asked.find(
    (one) =>
      one.IpProtocol === leaf(rule, 'ipProtocol') &&
      sameOrAbsent(one.FromPort, leaf(rule, 'fromPort')) &&
      sameOrAbsent(one.ToPort, leaf(rule, 'toPort')) &&
      groupsOf(one).some((pair) => pair.GroupId === group),
  );
  const pair = permission && groupsOf(permission).find((one) => one.GroupId === group);
  return pair === undefined ? undefined : (pair.Description ?? '');
}

function groupsOf(permission: Permission): readonly GroupPair[] {
  return permission.Groups ?? permission.UserIdGroupPairs ?? [];
}

function sameOrAbsent(asked: number | undefined, is: string): boolean {
  return asked === undefined || String(asked) === is;
}
