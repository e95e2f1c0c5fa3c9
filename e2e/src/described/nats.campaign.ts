import { dirname } from 'node:path';
import { imageStore } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { copyExample } from './described-cluster.js';

test.each(['upgrade', 'lose-a-member'])(
  'the NATS example is upgraded from 2.9 to 2.10 without a lost write, in the scenario %s',
  { timeout: 1_800_000 },
  async (scenario) => {
    await using team = await TeamFolder.installPacked();
    team.variables = { ...terraformVariables(), MOULT_HOME: dirname(imageStore) };
    await copyExample('nats', team);
    await team.moult('init nats');
    const commit =
      'git init -q && git add moult.config.ts nats nats.moult.yaml && git -c user.name=a -c user.email=a@example.com commit -qm a';
    expect(await team.run('sh', '-c', commit)).toEqual({ code: 0, said: '' });
    await team.edit("version: '2.9.10'", "version: '2.10.27'");

    const said = await team.moult(`rehearse --scenario ${scenario}`);
    process.stdout.write(`${said}\n`);
    expect(said).toContain('nats 2.9.10 → 2.10.27');
    expect(said).toMatch(/^0 of [1-9][\d,]* acknowledged writes lost$/m);
  },
);
