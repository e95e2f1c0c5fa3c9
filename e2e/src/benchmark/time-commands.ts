import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { etcd } from '@moult/etcd-probe/service';
import { imageStore, Laboratory, settingsWith } from '@moult/laboratory';
import { createSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { profileWork } from './profile-work.js';
import type { Timing } from './timing-table.js';

/** Times `status`, `plan` and `apply` of each checkout's bundle by turns, on one etcd cluster that the first checkout creates. */
export async function* timeCommands(checkouts: readonly string[], rounds: number): AsyncGenerator<Timing> {
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(etcd, 1, [], { imageStore });
  const useBundle = (checkout = ''): TeamFolder =>
    team.withProgram([join(checkout, 'packages/moult/dist/main.js')]);
  const creator = useBundle(checkouts[0]);
  await createSmallCluster(creator, lab, 'etcd');
  let instanceType = 't3.small';
  await team.edit('"volume"', `"instanceType":"${instanceType}","volume"`);
  for (let round = 0; round < rounds; round += 1) {
    for (const [index, checkout] of checkouts.entries()) {
      const home = join(team.path, `home-${String(index)}`);
      const user = useBundle(checkout);
      user.variables = { ...creator.variables, MOULT_HOME: home };
      const time = async (work: string, line: string, exitCode = 0): Promise<Timing> => {
        const { value: _, ...profile } = await profileWork(() => user.moult(line, exitCode));
        return { work, variant: checkout, ...profile };
      };
      const forgetPlan = (): Promise<void> => rm(join(home, 'dev/etcd/last-plan.json'));
      yield await time('status', 'status dev');
      const nextType = instanceType === 't3.small' ? 't3.medium' : 't3.small';
      await team.edit(instanceType, nextType);
      instanceType = nextType;
      // The first plan in a folder also runs `terraform init`.
      if (round === 0) await user.moult('plan dev', 2);
      await forgetPlan();
      yield await time('plan with a pending upgrade', 'plan dev', 2);
      yield await time('the same plan again', 'plan dev', 2);
      await forgetPlan();
      yield await time('apply', `apply dev --yes --settings ${settingsWith()}`);
    }
  }
}
