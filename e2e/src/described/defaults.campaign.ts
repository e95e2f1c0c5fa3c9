import { expect, onTestFinished, test } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { startRefusingProxy } from './refusing-proxy.js';

test.each([
  ['zookeeper', '3.8.6', '3.9.6'],
  ['kafka', '3.9.1', '4.1.0'],
])(
  'from the packed package, a rehearsal of %s %s to %s loses no acknowledged write',
  { timeout: 1_200_000 },
  async (name, before, after) => {
    const proxy = await startRefusingProxy();
    onTestFinished(() => proxy.close());
    await using team = await TeamFolder.installPacked();
    team.variables = { ...terraformVariables(), ...proxy.variables };
    await team.moult(`init ${name} --service-version ${before}`);
    await team.run('git', 'init', '-q');
    await team.run('git', 'add', 'moult.config.ts', 'package.json');
    const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
    await team.run('git', ...author, 'commit', '-qm', 'define');
    await team.edit(before, after);
    const said = await team.moult('rehearse');
    process.stdout.write(`${said}\n`);
    expect(said).toContain(`${before} → ${after}`);
    expect(said).toMatch(/^0 of [1-9][\d,]* acknowledged writes lost/m);
  },
);
