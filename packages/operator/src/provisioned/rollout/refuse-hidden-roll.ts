import { describeRefusal, type Refusal } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import type { PlannedChange } from '../terraform/messages.js';

/**
 * Where no node is to be replaced yet, Terraform may be about to change what machines are launched by: then every node is. What would refuse
 * that roll refuses it here, before anything is changed. Pure.
 * @throws {CommandFailed} (4) with every reason.
 */
export function refuseHiddenRoll(
  refusals: readonly Refusal[],
  changes: readonly Pick<PlannedChange, 'type'>[],
  next: string,
): void {
  if (refusals.length === 0 || !changes.some(({ type }) => type === 'aws_launch_template')) return;
  throw CommandFailed.of(
    refusals.map(({ kind }) => kind),
    4,
    refusals.map(describeRefusal),
    next,
  );
}
