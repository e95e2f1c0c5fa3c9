import { expect, test, vi } from 'vitest';
import { runCommand } from '../../testing/run-commands.js';
import { upgradeCommand } from './index.js';
import * as operate from '../../provisioned/rollout/operate.js';
import * as images from '../../provisioned/session/choose-image.js';
import type { ClusterSession } from '../../provisioned/session/cluster-session.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import * as backups from '../../backup/backup.js';

/** Upgrades a cluster of version 1 to a release with this version, up to its first node. Returns the number of backups. */
async function countBackups(
  serviceVersion: string,
  changes: Partial<ClusterSession> = {},
  backup = true,
): Promise<number> {
  const { scenario, account, service, terraform } = new SimulatedOperator();
  const release = {
    ...account.session.release,
    service: { ...service.definition, rules: () => scenario.rules },
  };
  account.hands = scenario.hands();
  vi.spyOn(images, 'chooseImage').mockResolvedValue({ serviceVersion } as never);
  vi.spyOn(operate, 'upgrade').mockImplementation(async (session, request) => {
    await request?.beforeRollout?.(session, terraform.stack);
  });
  const backUp = vi.spyOn(backups, 'backUpBeforeChange').mockClear().mockResolvedValue();
  await runCommand(upgradeCommand, { ...account.session, release, ...changes }, { backup });
  return backUp.mock.calls.length;
}

test("a release's upgrade takes a backup only if the running version cannot be restored by a rollback", async () => {
  expect([await countBackups('2'), await countBackups('1')]).toEqual([1, 0]);
});

test('it takes none if that is declined, or the environment is throwaway', async () => {
  expect(await countBackups('2', {}, false)).toBe(0);
  expect(await countBackups('2', { lifetime: { kind: 'throwaway', expires: '2030-01-01' } })).toBe(0);
});
