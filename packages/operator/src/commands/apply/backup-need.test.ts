import { breakNode } from '@moult/rolling-upgrade/simulator';
import { expect, test, vi } from 'vitest';
import * as backups from '../../backup/backup.js';
import * as versions from '../../provisioned/rollout/data-versions.js';
import * as specs from '../../provisioned/stack/choose-spec.js';
import * as plans from '../../rollout/plan.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';

/**
 * A cluster whose nodes and record have version 2, and whose members still run version 1 on unconverted data, as after an aborted
 * conversion. The simulator converts nothing, so the plan and the members' versions are faked.
 */
async function createUnconverted(lastUsed: readonly string[] = []) {
  const operator = new SimulatedOperator();
  operator.edit({ version: '2' });
  await operator.run('apply');
  const converting = { kind: 'refused', because: 'another format', converts: 'It is converted.' } as const;
  vi.spyOn(operator.service.definition, 'rules').mockReturnValue({
    ...operator.scenario.rules,
    versionPath: (from, to) => (from === to ? { kind: 'allowed' } : converting),
  });
  vi.spyOn(plans, 'planCluster').mockResolvedValue({ hasChanges: true, document: {} });
  const observe = vi.spyOn(versions, 'observeDataVersions').mockResolvedValue({ running: ['1'], lastUsed });
  return { operator, observe, backUp: vi.spyOn(backups, 'backUpBeforeChange').mockResolvedValue() };
}

test.each(['apply', 'apply --backup'])(
  '%s backs up a conversion whose nodes have the new image',
  async (line) => {
    const { operator, backUp } = await createUnconverted();
    expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
    expect(operator.prompts.at(-1)).toContain('cannot be undone, so a backup is stored first');
    expect(backUp).toHaveBeenCalledOnce();
  },
);

test("the new image on a failed node's volume does not mean that the conversion has begun", async () => {
  const { operator, backUp } = await createUnconverted(['2']);
  breakNode(operator.scenario, 'kv-2', 'terminated');
  await operator.run('apply');
  expect(backUp).toHaveBeenCalledOnce();
});

test.each([
  ['apply', 1],
  ['apply --no-backup', 0],
])('if SSH is blocked, %s decides once Terraform has opened it', async (line, count) => {
  const { operator, backUp } = await createUnconverted();
  vi.spyOn(specs, 'isLockedOut').mockResolvedValue(true);
  expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
  expect(backUp).toHaveBeenCalledTimes(count);
});

test('a failed observation neither blocks the change nor rules the backup out', async () => {
  const { operator, observe, backUp } = await createUnconverted();
  observe.mockRejectedValueOnce(new Error('timeout'));
  expect(await operator.run('apply')).toMatchObject({ exitCode: 0 });
  expect(backUp).toHaveBeenCalledOnce();
});
