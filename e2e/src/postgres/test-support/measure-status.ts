import { z } from 'zod';
import type { ArchivingCluster } from '../../own-cluster/archiving-cluster.js';
import { asPostgres, RecoveringCluster } from './recovering-cluster.js';

/** One run of `status`. `days` is the length of the range that it has reported, and `peakMiB` the largest process on the node. */
export interface StatusRun {
  readonly days: number;
  readonly statusMs: number;
  readonly nodeMs: number;
  readonly peakMiB: number;
}

const [program, archive] = ['/usr/lib/moult/pgbackrest', '/usr/lib/moult/archive'];
const summary = '/var/lib/moult/data/postgres/archive-summary.json';
const rangesSchema = z.tuple([z.object({ from: z.string(), to: z.string() })]);

const measureOnNode = `import resource, subprocess, time
begun = time.monotonic()
subprocess.run(['${archive}', 'ranges'], check=True, capture_output=True)
print(round((time.monotonic() - begun) * 1000), resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024)`;

/** Times three pairs of `status`, while a stand-in on the primary lists 1 and 14 days of WAL with a delay of 50 ms per request. */
export async function measureStatus(
  cluster: ArchivingCluster,
  primary: string,
): Promise<readonly StatusRun[]> {
  const run = (command: string): Promise<string> => cluster.lab.root(primary, command);
  const configure = (days: number, delay: number): string =>
    `echo 'days=${String(days)} delay=${String(delay)} stanza=busy now=${String(now)}' >${program}.conf`;
  const now = Math.floor(Date.now() / 1_000);
  await run(`systemctl stop postgres-backups; ${configure(1, 0)}; cp ${program} ${program}.real`);
  await new RecoveringCluster(cluster).upload(
    primary,
    '../../../../images/postgres/src/testing/busy-archive.sh',
    `${program}.new`,
  );
  await run(`mv ${program}.new ${program}`);
  try {
    for (const days of [1, 14])
      await run(
        `${configure(days, 0)}; ${asPostgres} ${archive} summarize && cp -p ${summary} ${summary}.${String(days)}`,
      );
    const runs: StatusRun[] = [];
    for (const days of [1, 14, 1, 14, 1, 14]) {
      await run(`${configure(days, 0.05)}; cp -p ${summary}.${String(days)} ${summary}`);
      const begun = Date.now();
      const { ranges } = await cluster.readArchive('dev');
      const statusMs = Date.now() - begun;
      const [{ from, to }] = rangesSchema.parse(ranges);
      const figures = await run(`${asPostgres} python3 - <<'PROGRAM'\n${measureOnNode}\nPROGRAM`);
      const [nodeMs = NaN, peakMiB = NaN] = figures.split(' ').map(Number);
      runs.push({
        days: Math.round((Date.parse(to) - Date.parse(from)) / 86_400_000),
        statusMs,
        nodeMs,
        peakMiB,
      });
    }
    return runs;
  } finally {
    await run(`mv ${program}.real ${program}; rm ${summary}*; systemctl start postgres-backups`);
  }
}
