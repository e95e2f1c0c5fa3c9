import { z } from 'zod';

/** The data of a rehearsal that ran on a copy of an environment. */
interface DataCopy {
  readonly environment: string;
  /** The id of the backup that was restored. */
  readonly backup: string;
  /** The duration (ms) of each phase of the rehearsal, including the restore. */
  readonly phases: readonly { readonly name: string; readonly ms: number }[];
}

/** The cloud, settings and tools of a run, for reproducing it. */
export interface Environment {
  readonly kind: 'rehearsal' | 'upgrade';
  readonly name: string;
  readonly cloud: 'local' | 'aws';
  readonly region: string;
  /** The local cloud's latency profile; null on AWS. */
  readonly profile: string | null;
  readonly seed: number | null;
  readonly scenario: string | null;
  /** The command that repeats the run. */
  readonly command: string;
  /** A description of the host on which the run was executed. */
  readonly machine: string;
  readonly tools: readonly { readonly name: string; readonly version: string }[];
  /** The parts of the cluster definition that the rehearsal replaced, one sentence each. Set only when rehearsing a cluster definition. */
  readonly substitutions?: readonly string[] | undefined;
  /** The restored data. Set only in a rehearsal with `--data-from`. */
  readonly copy?: DataCopy | undefined;
}

/** Validates an {@link Environment}. */
export const environmentSchema: z.ZodType<Environment> = z.strictObject({
  kind: z.enum(['rehearsal', 'upgrade']),
  name: z.string(),
  cloud: z.enum(['local', 'aws']),
  region: z.string(),
  profile: z.string().nullable(),
  seed: z.number().nullable(),
  scenario: z.string().nullable(),
  command: z.string(),
  machine: z.string(),
  tools: z.array(z.strictObject({ name: z.string(), version: z.string() })),
  substitutions: z.array(z.string()).optional(),
  copy: z
    .strictObject({
      environment: z.string(),
      backup: z.string(),
      phases: z.array(z.strictObject({ name: z.string(), ms: z.number() })),
    })
    .optional(),
});
