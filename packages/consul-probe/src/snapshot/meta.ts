import { z } from 'zod';

/** The metadata of a snapshot, from its meta.json. */
export interface SnapshotMeta {
  readonly id: string;
  /** The last Raft index in the snapshot. It contains every write up to and including this one. */
  readonly index: number;
  readonly term: number;
  /** The Raft ids of the servers at the snapshot's last index. */
  readonly servers: readonly string[];
  readonly stateBytes: number;
}

const meta = z.object({
  ID: z.string().min(1),
  Index: z.number().int().positive(),
  Term: z.number().int().positive(),
  Size: z.number().int().nonnegative(),
  Configuration: z.object({ Servers: z.array(z.object({ ID: z.string() })) }),
});

/** Parses meta.json, or returns a message that names the invalid field. */
export function readMeta(text: string): SnapshotMeta | string {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return 'meta.json is not JSON';
  }
  const { data, error } = meta.safeParse(json);
  if (data === undefined) {
    const [issue] = error.issues;
    return `meta.json: field ${issue?.path.join('.') ?? '?'}: ${issue?.message ?? '?'}`;
  }
  return {
    id: data.ID,
    index: data.Index,
    term: data.Term,
    stateBytes: data.Size,
    servers: data.Configuration.Servers.map(({ ID }) => ID),
  };
}
