import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { removeResource } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, expectHalt, Laboratory, takeBlock } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { checkOut, definingCommits, recordCloud, recordFixture, root, scrub } from '@moult/tools';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { applyRoleDenial, expectOnlyRoleDenial } from './role-denial.js';

// The timeout of each test (ms). The tests of a commit depend on each other, and run in order.
const stepMs = 900_000;
const backedUp = new Map([['orders/1', 'paid']]);
const later = new Map([['orders/2', 'open']]);

describe.each(definingCommits)('a cluster that was defined with %s', (commit) => {
  let team: TeamFolder;
  /** Runs the released commit's commands in the folder of `team`. */
  let released: TeamFolder;
  let lab: Laboratory;
  let build: string;
  let lockFile: string;

  const read = (name: string) => readFile(join(team.path, name), 'utf8');

  async function write(values: ReadonlyMap<string, string>): Promise<void> {
    await using opened = await lab.openForObservation();
    await clusterValues(etcd, opened.reach).write(values);
  }

  async function missing(values: ReadonlyMap<string, string>): Promise<readonly string[]> {
    await using opened = await lab.openForObservation();
    return await clusterValues(etcd, opened.reach).missing(values);
  }

  /** Runs the commands that the released commit lacks, and that change nothing. */
  async function inspect(): Promise<void> {
    const key = '"backup":{"maxAge":"1s"},';
    await team.edit('"volume":', `${key}"volume":`);
    expect(await team.moult('logs dev --since 1h')).toMatch(/^etcd-3 .* etcd\[/m);
    expect(await team.moult('ssh dev etcd-1 whoami; exit 7', 7)).toContain('admin');
    expect(await team.moult('status dev --json')).toMatch(
      /"ageSeconds": ?\d+,\s*"isOverdue": ?true[^]*"daysLeft": ?\d/,
    );
    expectOnlyRoleDenial(await team.moult('plan dev', 2));
    await team.edit(key, '');
  }

  beforeAll(async () => {
    const { folder } = await checkOut(root, commit);
    team = await TeamFolder.withCheckout();
    lab = await Laboratory.open(etcd, 0, [], {
      imageStore: join(root, '.moult', `images-of-${commit}`),
      strict: false,
    });
    team.variables = { ...lab.env('dev'), ...terraformVariables(), MOULT_HOME: '' };
    const main = join(folder, 'packages/cli/src/embedded-main.ts');
    released = team.withProgram(['--conditions=@moult/source', '--import', import.meta.resolve('tsx'), main]);
    const environments: Record<string, object> = {};
    for (const name of ['dev', 'staging', 'stuck'])
      environments[name] = { network: { cidr: `10.${String(await takeBlock(64, 26))}.0.0/16` } };
    const definition = {
      name: 'etcd',
      service: { name: 'etcd', version: '3.5.16' },
      volume: { sizeGiB: 1 },
      rollout: { bakeMs: 2_000, canaryBakeMs: 3_000, pollMs: 500 },
      environments,
    };
    await team.write(
      'moult.config.ts',
      `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`,
    );
    build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
    await released.moult(build);
  }, stepMs);

  afterAll(async () => {
    await lab[Symbol.asyncDispose]();
    await team[Symbol.asyncDispose]();
  }, stepMs);

  test(
    'today’s apply finishes the saved plan that the released one was killed in',
    async () => {
      await released.moult('apply dev --yes');
      expectOnlyRoleDenial(await team.moult('plan dev', 2));
      await write(backedUp);
      await released.moult('backup dev');
      await write(later);
      await inspect();
      await team.edit('3.5.16', '3.5.30');
      await released.moult(build);
      await released.moult('plan staging --out creation.json', 2);
      await released.moult('plan dev --out upgrade.json', 2);
      lockFile = await read('moult.lock.json');
      const volumes = await lab.volumes();
      await released.killMoult('apply dev upgrade.json', /attach-volume .*✓/);
      if (process.env['MOULT_RECORD'] === commit) {
        await recordCloud(lab.clients, commit, 'defined-');
        recordFixture(commit, 'moult.lock.json', lockFile);
        recordFixture(commit, 'saved-plan.json', scrub(await read('upgrade.json')));
      }

      lab.cloud.setStrict(true);
      await team.moult('logs dev --since 1m');
      await team.moult('apply dev upgrade.json');
      expect(await team.moult('status dev')).not.toContain('3.5.16');
      expect(await lab.volumes()).toEqual(volumes);
      expect(await missing(new Map([...backedUp, ...later]))).toEqual([]);
      await applyRoleDenial(team, lab);
    },
    stepMs,
  );

  test(
    'a deleted volume is replaced with its image',
    async () => {
      const { ec2 } = lab.clients;
      const id = (await lab.volumes())['etcd-2'] ?? '';
      await removeResource(ec2, { kind: 'instance', id: await lab.instanceOf('etcd-2') });
      await removeResource(ec2, { kind: 'volume', id });
      await expect.poll(() => lab.volumes(), { timeout: 30_000 }).not.toHaveProperty('etcd-2');
      await team.moult('replace dev etcd-2 --yes');
      expect(await missing(new Map([...backedUp, ...later]))).toEqual([]);
    },
    stepMs,
  );

  test(
    'it grows once the key of its CA is kept',
    async () => {
      await team.edit('"volume":', '"nodes":5,"volume":');
      // This commit discarded the key, so its clusters need a rotation first.
      if (commit === 'eb48edb5') {
        const changes = lab.changes();
        expect(await team.moult('apply dev --yes', 4)).toMatch(
          /renew-certificates[^]*reason: resize-refused/,
        );
        expect(lab.changes()).toEqual(changes);
        await team.moult('renew-certificates dev');
      }
      // The next test restores the newest backup, which must be that of the released commit.
      await team.moult('apply dev --yes --no-backup');
      expect(await lab.instances()).toHaveLength(5);
      expect(await missing(later)).toEqual([]);
      await team.edit('"nodes":5,', '');
    },
    stepMs,
  );

  test(
    'its backup is restored',
    async () => {
      await team.moult('restore dev --yes');
      expect(await missing(backedUp)).toEqual([]);
      expect(await missing(later)).toHaveLength(5);
      await team.moult('destroy dev --yes --delete-data');
    },
    stepMs,
  );

  test(
    'its image, lock file and saved plan create a cluster on encrypted volumes',
    async () => {
      await team.moult('apply staging creation.json');
      await team.moult('plan staging');
      expect(await read('moult.lock.json')).toBe(lockFile);
      await team.moult('destroy staging --yes --delete-data');
    },
    stepMs,
  );

  // Later commits format encrypted volumes, so their creations do not halt.
  if (commit !== 'eb48edb5') return;

  test(
    'its creation halts at the first mount there, and is finished after a confirmation',
    async () => {
      // With empty pages too, the released commit finds no zone for its instance type, and stops before it creates a volume.
      lab.cloud.setStrict('volumes');
      expectHalt({ said: await released.moult('apply stuck --yes', 3) }, { step: 'mount-volume' });
      lab.cloud.setStrict(true);
      const said = await team.moult('resume stuck --because unconfirmed', 3);
      expectHalt({ said }, { step: 'mount-volume' });
      expect(said).toMatch(/--format vol-/);
      const volumes = Object.values(await lab.volumes('stuck'));
      await team.moult(`resume stuck --because unused --format ${volumes.join(' ')}`);
      await applyRoleDenial(team, lab, 'stuck');
    },
    stepMs,
  );
});
