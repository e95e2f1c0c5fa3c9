import { describeRefusal } from '@moult/rolling-upgrade';
import type { Refusal } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import type { PlannedChange } from '../terraform/messages.js';

/**
 * Refuses a change to the launch template, before Terraform applies it, if the rollout that it causes would be refused. Such a change
 * replaces every node, even if none is outdated yet. Pure.
 * @throws {CommandFailed} (4) with every reason.
 */
export function refuseHiddenRoll(
  refusals: readonly Refusal[],
  changes: readonly Pick<PlannedChange, 'type'>[],
  next: NextStep,
): void {
  if (refusals.length === 0 || !changes.some(({ type }) => type === 'aws_launch_template')) return;
  throw CommandFailed.of(
    refusals.map(({ kind }) => kind),
    4,
    refusals.map(describeRefusal),
    next,
  );
}
