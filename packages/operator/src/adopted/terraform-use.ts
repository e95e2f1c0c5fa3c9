import { CommandFailed } from '@moult/service';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import type { Finding } from './survey/finding.js';
import { ignoreLines, type TerraformInstances } from './survey/terraform-state.js';

/** The Terraform options of `adopt`, and a prompt for when they are missing. */
export interface TerraformRequest {
  /** Whether Terraform manages the instances; null to prompt. */
  readonly terraform: AdoptedCluster['terraform'] | null;
  /** Terraform's state, if it was given. */
  readonly state: TerraformInstances | null;
  /** A prompt that `--yes` does not skip; null without a terminal. */
  readonly ask: ((question: string) => Promise<boolean>) | null;
}

/** How Terraform treats the instances. If that is `unknown`, it has a blocker of upgrades. */
interface TerraformUse {
  readonly terraform: AdoptedCluster['terraform'];
  readonly blocker?: Extract<Finding, { readonly kind: 'refused' }>;
}

/** Determines whether Terraform manages the instances. Its next apply would replace any instance whose image differs from the configuration. */
export async function determineTerraformUse(
  { say }: Pick<Account, 'say'>,
  { terraform, state, ask }: TerraformRequest,
): Promise<TerraformUse> {
  if (terraform !== null && !(terraform === 'none' && state !== null)) return { terraform };
  const blocker = { kind: 'refused', strategies: ['upgrade'] } as const;
  const next =
    'Use --terraform none, or --terraform ignores-ami once they have ignore_changes = [ami, root_block_device].';
  if (ask === null) {
    const says = 'it is not known whether Terraform manages the instances.';
    return { terraform: 'unknown', blocker: { ...blocker, reason: 'terraform-use-unknown', says, next } };
  }
  if (state === null && !(await ask('Does Terraform manage these instances?'))) return { terraform: 'none' };
  const resources = [...(state?.instances.values() ?? [])].join(', ');
  say(
    'After an upgrade, Terraform may replace an instance whose image or root volume differs from its configuration. A restart is not affected. For upgrades, add this, and apply it:',
  );
  for (const line of ignoreLines) say(`    ${line}`);
  say(
    'Data volumes must be separate resources (aws_ebs_volume, aws_volume_attachment), not ebs_block_device.',
  );
  if (await ask(`Is this in place${resources === '' ? '' : ` for ${resources}`}?`))
    return { terraform: 'ignores-ami' };
  const says = 'Terraform would replace the upgraded nodes.';
  return { terraform: 'unknown', blocker: { ...blocker, reason: 'terraform-would-replace', says, next } };
}

/**
 * Like {@link determineTerraformUse}, for a command that prepares upgrades.
 * @throws {CommandFailed} (4) if Terraform does not ignore the image, (1) if there is no terminal to prompt on.
 */
export async function requireTerraformUse(
  account: Pick<Account, 'hints' | 'say'>,
  request: TerraformRequest,
): Promise<AdoptedCluster['terraform']> {
  const { terraform, blocker } = await determineTerraformUse(account, request);
  if (blocker === undefined) return terraform;
  const { reason, says, next = '' } = blocker;
  const code = reason === 'terraform-use-unknown' ? 1 : 4;
  throw CommandFailed.of(reason, code, `Nothing was changed: ${says} ${next}`, account.hints.again);
}
