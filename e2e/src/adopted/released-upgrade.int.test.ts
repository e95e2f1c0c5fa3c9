import { dirname, join } from 'node:path';
import { ListBucketsCommand } from '@aws-sdk/client-s3';
import { S3Journal } from '@moult/aws';
import { S3CurrentRun } from '@moult/aws/internal';
import { nothingYet, type Progress, replay } from '@moult/rolling-upgrade/internal';
import { nodeArgumentsFor, workspace } from '@moult/rehearsal';
import { adoptingCommits } from '@moult/tools';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';

const prefix = 'moult/_adopted/kv/';

/** Short bake times and a short lease keep the test fast: the killed process's lease must expire before the upgrade can resume. */
const settings = JSON.stringify({
  bakeMs: 2_000,
  canaryBakeMs: 3_000,
  pollMs: 500,
  leaseMs: 12_000,
  callMs: 6_000,
});

/**
 * Runs `tools/src/released`, the tool that works with earlier Moult versions.
 */
async function runRecorder(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const { execArgv, file } = nodeArgumentsFor('tools/src/released/main');
  return (await execa(process.execPath, [...execArgv, file, ...args], { cwd: workspace, env })).stdout;
}

/** Runs an earlier Moult version from its sources in `folder`, and kills it at the first output line that matches `killAt`. */
async function runReleased(owner: OwnersCluster, folder: string, args: readonly string[], killAt?: RegExp) {
  const main = join(folder, 'packages/cli/src/main.ts');
  const command = execa(process.execPath, ['--conditions=@moult/source', '--import', 'tsx', main, ...args], {
    cwd: folder,
    env: {
      ...owner.place.access.env,
      MOULT_IDENTITY_FILE: owner.identity,
      MOULT_HOME: join(dirname(owner.identity), 'home'),
      SSH_AUTH_SOCK: '',
    },
    stdin: 'ignore',
    reject: false,
  });
  for await (const line of command.iterable({ from: 'stderr' }))
    if (killAt?.test(line) === true) command.kill('SIGKILL');
  return await command;
}

/** Finds the current run, and returns a function that replays its journal. */
async function followCurrentRun({ place }: OwnersCluster): Promise<() => Promise<Progress>> {
  const { s3 } = place.clients;
  const { Buckets = [] } = await s3.send(new ListBucketsCommand({}));
  const bucket = Buckets.find(({ Name = '' }) => Name.startsWith('moult-state-'))?.Name ?? '';
  const { record } = await new S3CurrentRun(s3, { bucket, prefix }).read();
  const journal = new S3Journal(s3, { bucket, prefix: `${prefix}journal/${record?.run ?? ''}/` });
  return async () => replay(nothingYet, await journal.read(0));
}

async function etcdVersion(address: string): Promise<string> {
  const response = await fetch(`http://${address}:2379/version`, { signal: AbortSignal.timeout(30_000) });
  return z.object({ etcdserver: z.string() }).parse(await response.json()).etcdserver;
}

test.each(adoptingCommits)(
  'an upgrade of an adopted cluster that %s began and was killed in is finished by today’s code',
  async (commit) => {
    const folder = await runRecorder(['checkout', commit]);
    await using owner = await OwnersCluster.make('etcd', (line) => process.stdout.write(`${line}\n`));
    // Released commits predate the strict cloud, and fail on it.
    owner.place.local?.setStrict(false);
    const nodes = await owner.nodes();
    const addresses = Object.values(nodes).map(({ address }) => address);
    await using traffic = new OwnersTraffic('etcd', addresses);
    await traffic.served();

    const adopt = [
      'adopt',
      'kv',
      '--tag',
      'Role=etcd',
      '--reached-at',
      'private',
      '--terraform',
      'ignores-ami',
      '--yes',
    ];
    const adopted = await runReleased(owner, folder, adopt);
    expect(adopted.exitCode, adopted.stderr).toBe(0);
    const upgrade = [
      'cluster',
      'upgrade',
      'kv',
      '--image',
      owner.images.v2,
      '--service-version',
      '3.5.30',
      '--settings',
      settings,
    ];
    const begun = await runReleased(owner, folder, upgrade, /replace-root .*✓/);
    expect(begun.signal, begun.stderr).toBe('SIGKILL');
    if (process.env['MOULT_RECORD'] === commit)
      await runRecorder(['record-adopted', commit], owner.place.access.env);
    const progress = await followCurrentRun(owner);
    const interrupted = await progress();
    expect(interrupted.phase).toEqual({ kind: 'running' });
    expect(Object.values(interrupted.subjects).filter(({ stage }) => stage === 'out')).toHaveLength(1);

    owner.place.local?.setStrict(true);
    const resumed = await owner.moult(upgrade);
    expect(resumed.code, resumed.said).toBe(0);
    expect((await progress()).phase).toEqual({ kind: 'finished', outcome: 'done', left: [] });
    expect(await Promise.all(addresses.map(etcdVersion))).toEqual(['3.5.30', '3.5.30', '3.5.30']);
    expect(await traffic.lost()).toEqual([]);
    // An empty Terraform plan proves that no instance, address or data volume was replaced.
    expect(await owner.drift()).toBe('nothing');
  },
);
