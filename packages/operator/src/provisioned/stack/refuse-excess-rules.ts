import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type EC2Client,
  paginateDescribeManagedPrefixLists,
  paginateDescribeSecurityGroupRules,
  type SecurityGroupRule,
} from '@aws-sdk/client-ec2';
import { type Clients, quotasBeside, readRuleQuota } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { StackState } from '../session/stack-state.js';
import type { PlannedChange } from '../terraform/messages.js';
import { addsRule, countRules, firewallSchema, listGrowingGroups } from './count-rules.js';
import type { Workspace } from './stack.js';

/** AWS's default quota of rules in each direction of a security group: https://docs.aws.amazon.com/vpc/latest/userguide/amazon-vpc-limits.html */
const defaultQuota = 60;

/** Terraform's plan for the configuration in `folder`. */
interface PlannedStack {
  readonly folder: string;
  readonly state: StackState | null;
  readonly changes: readonly PlannedChange[];
}

type Say = (line: string) => void;

/**
 * Refuses a plan that adds rules to a security group beyond the account's quota, because Terraform would fail with only some of them
 * created. A failed read causes a warning and never a refusal, so that it cannot block a repair.
 * @throws {CommandFailed} (4) naming each such group.
 */
export async function refuseExcessRules(
  { cloud, runner: { say } }: Workspace,
  { ec2Reads }: Clients,
  { folder, state, changes }: PlannedStack,
): Promise<void> {
  // A local cloud has no Service Quotas.
  if (cloud.kind === 'local' || !changes.some(addsRule)) return;
  const firewalls = firewallSchema.parse(JSON.parse(await readFile(join(folder, 'cdk.tf.json'), 'utf8')));
  const addresses = state?.addresses ?? new Map<string, string>();
  const groups = listGrowingGroups(firewalls, changes, await listRules(ec2Reads, addresses, say), addresses);
  const prefixLists = new Set(groups.flatMap((group) => group.prefixLists));
  const weights = await readWeights(ec2Reads, [...prefixLists], say);
  const quota = await readQuota(ec2Reads);
  const excess = groups.flatMap((rules) => {
    const count = countRules(rules, weights);
    if (count <= (quota.kind === 'read' ? quota.limit : defaultQuota)) return [];
    return [`${rules.group} would have ${String(count)} ${rules.direction} rules`];
  });
  if (excess.length === 0) return;
  const problem = `security group ${excess.join(', and ')}`;
  if (quota.kind === 'unknown') {
    say(
      `warning: the ${problem}. The default quota is ${String(defaultQuota)}, and the account's could not be read: ${quota.because}`,
    );
    return;
  }
  throw CommandFailed.of('too-many-rules', 4, [
    `The ${problem}, but the account's quota is ${String(quota.limit)}. Each source needs one rule for each port, and a prefix list counts as its maximum number of entries.`,
    `Name fewer sources for clients and monitoring, attach the clients' security group to applications instead, or raise "${quota.name}" in Service Quotas.`,
  ]);
}

async function listRules(
  client: EC2Client,
  addresses: StackState['addresses'],
  say: Say,
): Promise<readonly SecurityGroupRule[]> {
  const Values = [...addresses].flatMap(([id, address]) =>
    address.startsWith('aws_security_group.') ? [id] : [],
  );
  const rules: SecurityGroupRule[] = [];
  if (Values.length === 0) return rules;
  try {
    const Filters = [{ Name: 'group-id', Values }];
    for await (const page of paginateDescribeSecurityGroupRules({ client }, { Filters }))
      rules.push(...(page.SecurityGroupRules ?? []));
  } catch (error) {
    say(`warning: the existing security group rules are not counted: ${errorMessage(error)}`);
  }
  return rules;
}

/** The number of IPv4 rules that each prefix list counts as. EC2 does not report the weight of a list that AWS manages. */
async function readWeights(
  client: EC2Client,
  ids: readonly string[],
  say: Say,
): Promise<ReadonlyMap<string, number>> {
  const weights = new Map<string, number>();
  if (ids.length === 0) return weights;
  try {
    for await (const page of paginateDescribeManagedPrefixLists({ client }, { PrefixListIds: [...ids] }))
      for (const { PrefixListId = '', AddressFamily, MaxEntries = 1 } of page.PrefixLists ?? [])
        weights.set(PrefixListId, AddressFamily === 'IPv6' ? 0 : MaxEntries);
  } catch (error) {
    say(`warning: each prefix list is counted as one security group rule: ${errorMessage(error)}`);
  }
  return weights;
}

async function readQuota(
  ec2: EC2Client,
): Promise<
  | { readonly kind: 'read'; readonly name: string; readonly limit: number }
  | { readonly kind: 'unknown'; readonly because: string }
> {
  const quotas = quotasBeside(ec2);
  try {
    return { kind: 'read', ...(await readRuleQuota(quotas)) };
  } catch (error) {
    return { kind: 'unknown', because: errorMessage(error) };
  } finally {
    quotas.destroy();
  }
}
