import type { TerraformChange } from '@moult/report/internal';

/**
 * Adds the changes of an applied plan to those of earlier plans. Reads, no-ops and moves within the state change no resource and are
 * left out, and a repeated change is listed once. Pure.
 */
export function withAppliedChanges(
  earlier: readonly TerraformChange[],
  applied: readonly {
    readonly address: string;
    readonly action: TerraformChange['action'] | 'move' | 'noop' | 'read';
  }[],
): readonly TerraformChange[] {
  const added = applied.flatMap(({ address, action }): TerraformChange[] => {
    if (action === 'read' || action === 'noop' || action === 'move') return [];
    const isListed = earlier.some((change) => change.address === address && change.action === action);
    return isListed ? [] : [{ address, action }];
  });
  return [...earlier, ...added];
}
