import { expectReason, imageStore, Laboratory } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { DescribedCluster, locateShipped } from '../described/described-cluster.js';
import { loadService } from './load-service.js';
import { createSmallCluster, packagedVersions } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';
import { TimedWriter } from './timed-writer.js';

const say = (text: string) => process.stdout.write(`${text}\n`);

const program = `import { Cluster } from '@moult/moult';
await using cluster = await Cluster.open({ environment: 'dev', io: { onMessage: console.error, confirm: () => true } });
const { runs } = await cluster.restart([], { reboot: true });
console.log(JSON.stringify(runs.map(({ intent }) => intent)));
`;

/** When the service and the instance of each node last started. */
async function readStarts(lab: Laboratory, nodes: readonly string[]) {
  const read = (command: string) => Promise.all(nodes.map((node) => lab.root(node, command)));
  return {
    service: await read(`systemctl show -P InvocationID ${lab.service.name}`),
    boot: await read('ps -o lstart= 1'),
  };
}

const countChanges = (before: readonly string[], after: readonly string[]) =>
  before.filter((one, at) => one !== after[at]).length;

test.each(Object.entries(packagedVersions))(
  '%s is restarted and rebooted under traffic, and a restart repairs a stopped member',
  async (name, version) => {
    await using team = await TeamFolder.installPacked();
    await using lab = await Laboratory.open(await loadService(name), 3, [], { imageStore });
    await createSmallCluster(team, lab, { name, version });
    await using opened = await lab.openForObservation();
    const { nodes } = opened.reach;
    await using writer = new TimedWriter(lab.service, opened.reach);
    const [instances, since] = [await lab.instancesByNode(), Date.now()];

    const created = await readStarts(lab, nodes);
    await team.write('script.sh', 'true\n');
    const scripted = await team.moult(`restart dev --run script.sh --service-version ${version} --yes`, 4);
    expectReason({ said: scripted }, 'not-supported');
    say(await team.moult('restart dev --yes'));
    const restarted = await readStarts(lab, nodes);
    expect(countChanges(created.service, restarted.service)).toBe(3);
    expect(restarted.boot).toEqual(created.boot);

    await team.write('reboot.mjs', program);
    const variables = team.variables;
    team.variables = await team.authorize('restart dev');
    const { code, said } = await team.run(process.execPath, 'reboot.mjs');
    team.variables = variables;
    say(said);
    expect([code, said.split('\n').at(-1)]).toEqual([0, '["restart"]']);
    const rebooted = await readStarts(lab, nodes);
    expect(countChanges(restarted.boot, rebooted.boot)).toBe(3);

    await lab.root(`${name}-2`, `systemctl stop ${name}`);
    expect(await team.moult(`restart dev ${name}-2 --yes`)).toContain('as a repair');
    expect(countChanges(rebooted.service, (await readStarts(lab, nodes)).service)).toBe(1);

    say(`${String(writer.count)} writes, at most ${String(writer.findLongestPause(since))} s apart`);
    await writer.stop();
    expect(writer.count).toBeGreaterThan(10);
    await expect.poll(() => writer.listMissing(), { timeout: 60_000, interval: 1_000 }).toEqual([]);
    expect(await lab.instancesByNode()).toEqual(instances);
    await team.moult('plan dev');
  },
  2_400_000,
);

test('a described service is restarted and rebooted', async () => {
  const [name, version] = ['zookeeper', '3.9.6'];
  await using team = await TeamFolder.withCheckout();
  await using cluster = await DescribedCluster.define(team, { name, version, path: locateShipped(name) });
  await cluster.build();
  await team.moult('apply dev --yes');
  const nodes = Object.keys(await cluster.lab.instancesByNode());
  const created = await readStarts(cluster.lab, nodes);
  say(await team.moult('restart dev --yes'));
  const restarted = await readStarts(cluster.lab, nodes);
  expect([countChanges(created.service, restarted.service), restarted.boot]).toEqual([3, created.boot]);
  say(await team.moult('restart dev --reboot --yes'));
  expect(countChanges(restarted.boot, (await readStarts(cluster.lab, nodes)).boot)).toBe(3);
}, 2_400_000);
