import type { SecurityGroupRule } from '@aws-sdk/client-ec2';
import { z } from 'zod';
import type { StackState } from '../session/stack-state.js';
import type { PlannedChange } from '../terraform/messages.js';

/** The quota applies separately to each direction of a security group. */
type Direction = 'inbound' | 'outbound';

/** The IPv4 rules that a security group has in one direction after a plan is applied. */
export interface GroupRules {
  /** The name of the security group. */
  readonly group: string;
  readonly direction: Direction;
  /** The number of rules that name a CIDR block or a security group. */
  readonly plain: number;
  /** The prefix list of each other rule. */
  readonly prefixLists: readonly string[];
}

const directions: Readonly<Record<string, Direction>> = {
  aws_vpc_security_group_ingress_rule: 'inbound',
  aws_vpc_security_group_egress_rule: 'outbound',
};

const ruleBlocks = z
  .record(z.string(), z.object({ security_group_id: z.string(), prefix_list_id: z.string().optional() }))
  .default({});

/** Reads the security groups and their rules from a stack's Terraform configuration. */
export const firewallSchema: z.ZodType<Firewalls> = z
  .object({
    resource: z.object({
      aws_security_group: z.record(z.string(), z.object({ name: z.string() })),
      aws_vpc_security_group_ingress_rule: ruleBlocks,
      aws_vpc_security_group_egress_rule: ruleBlocks,
    }),
  })
  .transform(({ resource: { aws_security_group: groups, ...rules } }) =>
    Object.entries(groups).map(([key, { name }]) => ({
      address: `aws_security_group.${key}`,
      name,
      rules: Object.entries(rules).flatMap(([type, blocks]) =>
        Object.entries(blocks)
          .filter(([, block]) => block.security_group_id === `\${aws_security_group.${key}.id}`)
          .map(([rule, block]) => ({ address: `${type}.${rule}`, prefixList: block.prefix_list_id })),
      ),
    })),
  );

/** The security groups of a Terraform configuration. An address is Terraform's name of a resource. */
export type Firewalls = readonly {
  readonly address: string;
  readonly name: string;
  readonly rules: readonly { readonly address: string; readonly prefixList: string | undefined }[];
}[];

/** Whether a change creates a security group rule. Pure. */
export function addsRule({ type, action }: PlannedChange): boolean {
  return action === 'create' && type in directions;
}

/**
 * Lists the rules that a plan leaves in each group and direction to which it adds one. `existing` are the rules that EC2 reports, so rules
 * that were added by hand count too. IPv6 blocks have a quota of their own, and Moult adds none. Pure.
 */
export function listGrowingGroups(
  firewalls: Firewalls,
  changes: readonly PlannedChange[],
  existing: readonly SecurityGroupRule[],
  addresses: StackState['addresses'],
): readonly GroupRules[] {
  const deleted = new Set(changes.filter(({ action }) => action === 'delete').map(({ address }) => address));
  const created = new Map(changes.filter(addsRule).map(({ address, type }) => [address, directions[type]]));
  const remaining = existing.filter(
    ({ SecurityGroupRuleId = '', CidrIpv6 }) =>
      CidrIpv6 === undefined && !deleted.has(addresses.get(SecurityGroupRuleId) ?? ''),
  );
  return firewalls.flatMap(({ address, name, rules }) =>
    Object.values(directions).flatMap((direction) => {
      const added = rules.filter((rule) => created.get(rule.address) === direction);
      if (added.length === 0) return [];
      const kept = remaining.filter(
        ({ GroupId = '', IsEgress = false }) =>
          addresses.get(GroupId) === address && IsEgress === (direction === 'outbound'),
      );
      const all = [...added.map((rule) => rule.prefixList), ...kept.map((rule) => rule.PrefixListId)];
      const prefixLists = all.filter((list) => list !== undefined);
      return [{ group: name, direction, plain: all.length - prefixLists.length, prefixLists }];
    }),
  );
}

/** Counts rules as the quota does. A prefix list of unknown weight counts as one rule, so that the result is never too high. Pure. */
export function countRules({ plain, prefixLists }: GroupRules, weights: ReadonlyMap<string, number>): number {
  return prefixLists.reduce((sum, list) => sum + (weights.get(list) ?? 1), plain);
}
