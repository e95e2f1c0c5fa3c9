import { imageStore, Laboratory } from '@moult/laboratory';
import { expect, vi } from 'vitest';
import { z } from 'zod';
import { loadService } from './load-service.js';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

/** The options for `expect.poll` of a state that needs a failover or a base backup. */
export const slowly = { timeout: 180_000, interval: 2_000 } as const;

const statusSchema = z.object({
  findings: z.array(z.object({ kind: z.string() })),
  archive: z.object({
    ranges: z.array(z.object({ from: z.string(), to: z.string() })).nullable(),
    gaps: z.array(z.object({ from: z.string(), to: z.string().nullable() })).nullable(),
    backlog: z.object({ files: z.number() }).nullable(),
    baseBackup: z.object({ at: z.string() }).nullable(),
    problems: z.array(z.object({ kind: z.string() })),
  }),
});

/** The archive in `status --json`, and whether the check has no finding about it or the backups. */
interface ObservedArchive extends Readonly<Record<keyof z.infer<typeof statusSchema>['archive'], unknown>> {
  readonly passesMonitoring: boolean;
}

/** A PostgreSQL cluster with point-in-time recovery, which runs in `dev` and is also defined for `scratch`. */
export class ArchivingCluster implements AsyncDisposable {
  readonly team: TeamFolder;
  readonly lab: Laboratory;

  private constructor(team: TeamFolder, lab: Laboratory) {
    this.team = team;
    this.lab = lab;
  }

  static async open(): Promise<ArchivingCluster> {
    const service = await loadService('postgres');
    const lab = await Laboratory.open(service, 3, [], { imageStore });
    return new ArchivingCluster(await TeamFolder.withCheckout(), lab);
  }

  /** Builds the image, creates `dev`, and waits for its first base backup. */
  async create(sizeGiB = 2): Promise<void> {
    await defineSmallCluster(this.team, this.lab, 'postgres', ['scratch']);
    await this.team.edit('"volume":', '"pointInTimeRecovery":true,"backup":{"maxAge":"26h"},"volume":');
    await this.team.edit('"sizeGiB":2', `"sizeGiB":${String(sizeGiB)}`);
    await this.moult('apply dev --yes');
    await vi.waitFor(async () => expect((await this.readArchive('dev')).passesMonitoring).toBe(true), slowly);
  }

  /** Runs `moult`, expects the exit code, and logs and returns the output. */
  async moult(line: string, code = 0): Promise<string> {
    const said = await this.team.moult(line, code);
    process.stdout.write(`${new Date().toISOString()} moult ${line}\n${said}\n`);
    return said;
  }

  async readArchive(environment: string): Promise<ObservedArchive> {
    const said = await this.moult(`status ${environment} --json`);
    const [input = ''] = /^\{.*\}$/ms.exec(said) ?? [];
    const { archive, findings } = statusSchema.parse(JSON.parse(input));
    return { ...archive, passesMonitoring: !findings.some(({ kind }) => /^(archive|backup)/.test(kind)) };
  }

  /** Runs SQL as the superuser on an instance. */
  query(instance: string, sql: string, database = 'postgres'): Promise<string> {
    const psql = `runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -h /run/postgres -d ${database}`;
    return this.lab.rootOn(instance, `cd /; ${psql} <<'SQL'\n${sql}\nSQL`);
  }

  /** The instance of an environment's primary, among `instances` if they are given. */
  async findPrimary(environment: string, instances?: readonly string[]): Promise<string> {
    for (const instance of instances ?? (await this.lab.instances(environment)))
      if ((await this.query(instance, 'select pg_is_in_recovery()')) === 'f') return instance;
    throw new Error('no member is the primary');
  }

  /** The time on a primary, in a notation that `--to` accepts. */
  async readTime(primary: string): Promise<string> {
    return (await this.query(primary, 'select now()')).replace(' ', 'T');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.lab[Symbol.asyncDispose]();
    await this.team[Symbol.asyncDispose]();
  }
}
