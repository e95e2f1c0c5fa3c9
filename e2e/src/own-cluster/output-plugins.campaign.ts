import {
  askPostgres,
  createBuildSubnet,
  imageStore,
  Laboratory,
  findPostgresPrimary,
} from '@moult/laboratory';
import { expect, test } from 'vitest';
import { loadService } from './load-service.js';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

/** Installs copies of `test_decoding` under names that PostgreSQL does not allow by default. */
const installPlugins = `cd /usr/lib/postgresql/15/lib
for name in first_plugin second_plugin unused_plugin; do cp test_decoding.so "$name.so"; done
`;

const declare = (name: string): string => `"${name}":{"database":"postgres","plugin":"${name}_plugin"}`;

test('consumers with their own output plugins survive the release that restricts them', async () => {
  const service = await loadService('postgres');
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(service, 3, [], { imageStore });
  const ask = async (statement: string) => askPostgres(lab, await findPostgresPrimary(lab), statement);
  const consume = (slot: string) =>
    ask(`set role reader; select data from pg_logical_slot_get_changes('${slot}', null, null)`);
  await team.write('plugins.sh', installPlugins);
  const image = { scripts: ['plugins.sh'] };
  await defineSmallCluster(team, lab, { name: 'postgres', version: '15.18', image });
  await team.edit('"volume":', `"logicalSlots":{${declare('first')}},"volume":`);
  await team.moult('apply dev --yes');
  await ask('create role reader replication; create table events (id int); insert into events values (1)');

  await team.edit('"15.18"', '"15.20"');
  await team.moult(`build --subnet ${await createBuildSubnet(lab.clients.ec2)}`);
  await team.moult('apply dev --yes');
  expect(await ask('show server_version')).toContain('15.20');
  expect(await consume('first')).toContain('INSERT: id[integer]:1');

  await team.edit('"logicalSlots":{', `"logicalSlots":{${declare('second')},`);
  await team.moult('apply dev --yes');
  await ask('insert into events values (2)');
  expect(await consume('second')).toContain('INSERT: id[integer]:2');
  expect(await ask('show output_plugin_libraries')).toBe(
    'pgoutput, test_decoding, first_plugin, second_plugin',
  );
  await team.moult('plan dev');
}, 1_800_000);
