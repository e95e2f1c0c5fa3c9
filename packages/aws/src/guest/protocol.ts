import type { ObservedDisks, Outcome, ServiceCrash, VolumeStall } from '@moult/rolling-upgrade/internal';
import { redactLog } from '@moult/service';
import { z } from 'zod';

/**
 * The mount point of the data volume. Moult sends its operations as shell scripts over SSH and runs them as root (`sudo -n sh`), so they
 * can change without rebuilding images. Every image must provide:
 *
 * - `jq`, `curl`, `ip` and systemd;
 * - `SERVICE.service`, which stops on SIGTERM and is started only by an operator or the image itself;
 * - `moult-data.service`, which mounts the volume in the instance tag `moult:volume` at this path, and unmounts it when stopped. It formats
 * only a blank volume that is also named in the tag `moult:initialise`;
 * - `/usr/lib/moult/boot-test`, which exits with 0 if the instance can take over a node;
 * - a file `identity` on the volume, with the lines `environment=`, `cluster=` and `node=`, which is checked before use.
 */
export const dataPath = '/var/lib/moult/data';

/** The folder on tmpfs in which newer images publish the state of the data volume. The file `stalled` exists only during a stall. */
export const volumeStatePath = '/run/moult-volume';

/** The status that an instance reports about itself. */
export interface GuestStatus {
  readonly imageTest: 'running' | 'passed' | 'failed';
  /**
   * `stopped` only if no process of the service is left, because the engine relies on it as proof that the old instance can no longer
   * write.
   */
  readonly service: 'running' | 'stopped';
  readonly volume:
    | { readonly kind: 'unmounted' }
    | {
        readonly kind: 'mounted';
        readonly environment: string;
        readonly cluster: string;
        readonly node: string;
        /** Present if the data is owned by a different user id than the service's user has on this instance. */
        readonly data?: 'of-another-user';
        /** Present if the service is not running and its data directory has no file. */
        readonly empty?: true;
        /** Present if reading the volume fails. Its identity and content are then unknown. */
        readonly unreadable?: true;
        /** Present if the volume has stalled. Its content is then unknown. */
        readonly stall?: VolumeStall;
      };
  /** The addresses that are both in the instance metadata (`local-ipv4s`) and configured on its interface. */
  readonly addresses: readonly string[];
  /** Disk usage, if the instance can report it. */
  readonly disks?: ObservedDisks;
  /** Present while systemd waits to restart the service. */
  readonly crash?: ServiceCrash;
  /** Present if the service is stopped because systemd killed it at its stop timeout. */
  readonly killed?: true;
}

const disk = z.object({ bytes: z.number().positive(), freeBytes: z.number().nonnegative() });

/** The length of the end of a crashed service's log that is quoted. */
const crashLogLength = 1_000;

/** Redacts before it shortens, because a credential is recognized by the text before it. It keeps whole words, for the same reason. */
export function quoteLogEnd(log: string): string {
  const text = redactLog(log, [], Infinity);
  return text.length > crashLogLength ? text.slice(-crashLogLength).replace(/^\S*/, '…') : text;
}

/** Returns the values to remove from a service's log. */
export type ReadSecrets = () => Promise<readonly string[]>;

/** Removes the cluster's secrets from a text that quotes a service's log. */
export async function removeSecrets(text: string, readSecrets: ReadSecrets | undefined): Promise<string> {
  try {
    return redactLog(text, await readSecrets?.(), Infinity);
  } catch {
    return 'the log is not shown, because the secrets to remove from it cannot be read';
  }
}

/** Reads a status script's report of a crash. */
export const crashSchema: z.ZodType<ServiceCrash> = z.object({
  kind: z.enum(['failed', 'restarting']),
  log: z.string().transform(quoteLogEnd),
});

/** Validates the output of the status script. A missing line in the identity file gives an empty string. */
export const guestStatusSchema: z.ZodType<GuestStatus> = z.object({
  imageTest: z.enum(['running', 'passed', 'failed']),
  service: z.enum(['running', 'stopped']),
  volume: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('unmounted') }),
    z.object({
      kind: z.literal('mounted'),
      environment: z.string(),
      cluster: z.string(),
      node: z.string(),
      data: z.literal('of-another-user').exactOptional(),
      unreadable: z.literal(true).exactOptional(),
      stall: z
        .object({
          seconds: z.number(),
          fence: z
            .union([
              z.object({ kind: z.enum(['due', 'fenced', 'follower']) }),
              z.object({ kind: z.literal('blocked'), because: z.string() }),
            ])
            .exactOptional(),
        })
        .exactOptional(),
      empty: z.literal(true).exactOptional(),
    }),
  ]),
  addresses: z.array(z.ipv4()),
  // Invalid disk figures are dropped, so that they do not make the instance count as unreachable.
  disks: z.object({ root: disk.exactOptional(), data: disk.exactOptional() }).catch({}).exactOptional(),
  crash: crashSchema.exactOptional(),
  killed: z.literal(true).exactOptional(),
});

/** Validates the output of a mutating script: its outcome and reason. A success may carry a note for the operator (`says`). */
export const guestAnswerSchema: z.ZodType<Exclude<Outcome, { kind: 'unknown' }>> = z.union([
  z
    .object({ kind: z.literal('done'), because: z.string().min(1).max(2000).exactOptional() })
    .transform(
      ({ because: says }) => ({ kind: 'done', result: says === undefined ? {} : { says } }) as const,
    ),
  // The reason may quote a service's log.
  z.object({
    kind: z.enum(['again', 'refused']),
    because: z
      .string()
      .min(1)
      .max(2000)
      .transform((text) => redactLog(text, [], Infinity)),
  }),
]);

/** Validates a service name, which is its systemd unit without `.service`. */
export const serviceName: z.ZodType<string> = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,63}$/, 'must be the name of a systemd service without .service');
