import type { ServerPattern } from '@moult/service';

/** A value that is compared with a field of a response. */
export type Scalar = boolean | number | string;

/** An HTTP request (`get`, `put` or `post`) to a member's API, or a command (`run`) on its instance. */
export interface Call {
  readonly get?: string;
  readonly put?: string;
  readonly post?: string;
  readonly json?: unknown;
  readonly status?: readonly number[];
  readonly program?: string;
  readonly run?: readonly Scalar[];
  readonly as?: 'json' | 'pairs' | 'text';
}

/** The leading arguments and the environment variables that several commands in a service description share. */
interface Program {
  readonly run: readonly Scalar[];
  readonly env?: Readonly<Record<string, Scalar>>;
}

/** Things that the data needs from the image: the leader lists them, and a command tests each on a new node. */
interface Need {
  readonly name: string;
  readonly list: Call;
  readonly items: readonly string[];
  readonly test: Call;
}

/** The keys of the safety checks that a YAML service description may omit. */
export const proofs = ['marker', 'member', 'same'] as const;

/** A description file's content. `schema.ts` documents each key. */
export interface Description {
  readonly server: ServerPattern & { readonly port: number };
  readonly companions?: readonly ServerPattern[];
  readonly upgrades?: readonly string[];
  readonly rollbacks?: readonly string[];
  readonly electionTimeout: string;
  readonly http?: {
    readonly headers?: Readonly<Record<string, Scalar>>;
    readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string };
  };
  readonly programs?: Readonly<Record<string, Program>>;
  readonly ask: Readonly<Record<string, Call>>;
  readonly version: string;
  readonly leader: string;
  readonly voters: readonly string[];
  readonly position: string;
  readonly positionStep?: number;
  readonly member?: string;
  readonly same?: string;
  readonly healthy: readonly Readonly<Record<string, Scalar>>[];
  readonly requires?: readonly { readonly value: string; readonly is: Scalar; readonly because: string }[];
  readonly needs?: readonly Need[];
  readonly handOver?: Call;
  readonly marker?: { readonly write: Call; readonly read: Call & { readonly value?: string } };
  readonly snapshot?: Call & { readonly inspect: 'gzip' | readonly Scalar[] };
  readonly unproved?: readonly (typeof proofs)[number][];
  readonly cautions?: readonly string[];
}
