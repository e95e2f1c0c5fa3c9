import type { ServerPattern } from '@moult/service';
import { z } from 'zod';
import { queryGuest } from '../guest/query-guest.js';
import type { SshSession } from '../ssh/session.js';
import { withNodeVariables } from './node-variables.js';
import { surveyScript } from './scripts/survey.js';

/** The survey's timeout. The search of the root volume stops after 20 s, and the rest takes a few seconds on a busy instance. */
const surveyMs = 60_000;

/** An address that a process listens on. */
export interface Listening {
  readonly host: string;
  readonly port: number;
}

/** What a machine reports about the cluster member that runs on it. */
export interface MachineFacts {
  /** The output of `uname -m`. */
  readonly arch: string;
  /** The version of systemd; null if `systemctl` reports none. */
  readonly systemd?: number | null;
  /** The service name of every server found on the instance. */
  readonly servers: readonly string[];
  /** The requested server; null unless exactly one is running. */
  readonly server: ServerFacts | null;
}

/** A server process, with its unit, data and files. */
export interface ServerFacts {
  readonly service: string;
  /** The server's systemd unit without `.service`; empty if no system unit started it. */
  readonly unit: string;
  /** The output of `systemctl is-enabled`. */
  readonly state: string;
  /** The unit's `ExecStop` from `systemctl show`; empty if it is stopped by a signal. */
  readonly stop: string;
  /** The user of the process, if the unit starts as root and then drops its privileges; otherwise empty or absent. */
  readonly user?: string;
  /** The server's data directory. */
  readonly data: string;
  /** The ids of the EBS volumes that hold the data. Empty for the root volume, or for a disk whose name shows no volume id. */
  readonly volumes: readonly string[];
  /** Whether the data is on the root volume. */
  readonly dataOnRoot: boolean;
  /** Whether the write-ahead log is outside the data directory, on the root volume. */
  readonly logsOnRoot: boolean;
  /** Files that match the server's pattern, but are neither in `data` nor on a data volume with it. At most five. */
  readonly otherData?: readonly string[];
  /** Files in such places that the server has open for reading and writing, except logs. At most five. */
  readonly otherOpen?: readonly string[];
  /** Device of the file system with the data. */
  readonly device: string;
  readonly mount: {
    readonly at: string;
    /** The UUID of the file system; empty if it has none. */
    readonly uuid: string;
    readonly type: string;
    /** The generic mount options, which apply to any file system type. */
    readonly options: string;
    /** The mount's options in `/etc/fstab`; empty if that file has no entry for it. */
    readonly fstab: string;
    /** The systemd unit file that mounts the file system; empty if there is none. */
    readonly unit: string;
  };
  readonly listens: readonly Listening[];
  /** The configuration files named on the server's command line. */
  readonly configuration: readonly string[];
  /**
   * Files on the root volume that the server's command line or configuration refers to, and that were changed since the first boot. Also
   * all files outside the data volume that the data directory links to.
   */
  readonly needed: readonly string[];
  /** The server's unit file, drop-ins, environment files and executable, and an `/etc/hosts` with other machines, if they were changed after the first boot. */
  readonly own: readonly string[];
  /** All paths on the root volume that the owner may have changed after the first boot. A directory ends in a slash. */
  readonly changed: readonly string[];
  /**
   * The kind of storage under the data: `instance-store` if any underlying disk is an instance store, otherwise `raid` for a software RAID,
   * otherwise `plain`.
   */
  readonly storage?: 'instance-store' | 'plain' | 'raid';
  /** Whether the server runs in a container. */
  readonly container?: boolean;
  /** Other services that run beside the server in their own units, such as Sentinel. `needed` and `own` include their files. */
  readonly companions?: readonly CompanionFacts[];
  /** Whether each file can be copied to a new root volume, or why not. It covers the paths in `needed` and `own`, and those of `--carry`. */
  readonly carriable?: Readonly<Record<string, (typeof carryVerdicts)[number]>>;
}

/** A server that runs beside the member. */
export interface CompanionFacts extends Pick<
  ServerFacts,
  'data' | 'dataOnRoot' | 'logsOnRoot' | 'state' | 'unit' | 'user' | 'volumes'
> {
  /** `database` if this service stores data. `directory` if it does not, in which case `data` is only its working directory. */
  readonly kind: 'database' | 'directory';
  readonly container: boolean;
}

const carryVerdicts = ['yes', 'missing', 'program', 'elsewhere', 'large'] as const;

const yes = z.enum(['yes', 'no']).transform((word) => word === 'yes');
const names = z.array(z.string());

const carriable = names
  .transform((lines): unknown =>
    Object.fromEntries(lines.map((line) => [line.replace(/^\S+ /, ''), line.split(' ')[0]])),
  )
  .pipe(z.record(z.string(), z.enum(carryVerdicts)));

const server = z.object({
  unit: z.string(),
  state: z.string(),
  user: z.string().exactOptional(),
  data: z.string().startsWith('/'),
  dataOn: z.string(),
  logsOnRoot: yes,
});

function withVolumes<Facts extends { readonly dataOn: string }>({ dataOn, ...rest }: Facts) {
  const volumes = dataOn === 'root' ? [] : dataOn.split(' ').filter((one) => one !== '');
  return { ...rest, dataOnRoot: dataOn === 'root', volumes };
}

/** Reads what {@link surveyScript} prints. */
export const surveySchema: z.ZodType<MachineFacts> = z.object({
  arch: z.string(),
  systemd: z
    .string()
    .transform((version) => (/^\d/.test(version) ? Number.parseInt(version, 10) : null))
    .exactOptional(),
  servers: names,
  server: server
    .extend({
      service: z.string(),
      stop: z.string().default(''),
      device: z.string(),
      mount: z.object({
        at: z.string(),
        uuid: z.string(),
        type: z.string(),
        options: z.string(),
        fstab: z.string(),
        unit: z.string(),
      }),
      listens: names.transform((all) => all.flatMap((one) => listeningAt(one) ?? [])),
      otherData: names.exactOptional(),
      otherOpen: names.exactOptional(),
      configuration: names,
      needed: names,
      own: names,
      changed: names,
      storage: z.enum(['instance-store', 'plain', 'raid']).exactOptional(),
      container: yes.exactOptional(),
      companions: z
        .array(
          server.extend({ kind: z.enum(['database', 'directory']), container: yes }).transform(withVolumes),
        )
        .exactOptional(),
      carriable: carriable.exactOptional(),
    })
    .transform(withVolumes)
    .nullable(),
});

/** The servers to look for. */
export interface ServerSearch {
  /** The patterns that identify a server process, by service name. */
  readonly patterns: Readonly<Record<string, ServerPattern>>;
  /** The service whose server is described; null for any. */
  readonly wanted: string | null;
  /** For each service, the process patterns of the services that may run beside it, such as Sentinel. */
  readonly companions?: Readonly<Record<string, readonly ServerPattern[]>>;
  /** Additional paths to check for whether they can be carried over to a new root volume. The results appear in `carriable`. */
  readonly carry?: readonly string[];
}

/**
 * Builds the arguments of {@link surveyScript}. The first three are placeholders for the unit, data directory and volume, which other
 * scripts are given but the survey discovers itself.
 */
export function surveyArguments({ patterns, wanted, companions = {} }: ServerSearch): readonly string[] {
  const all = [
    ...Object.entries(patterns),
    ...Object.entries(companions).flatMap(([name, list]) => list.map((one) => [`+${name}`, one] as const)),
  ];
  const prefixes = all.flatMap(([, { environmentPrefix }]) => environmentPrefix ?? []);
  const servers = all.flatMap(([name, one]) => [name, one.process, one.openFile]);
  const named = all.flatMap(([name, { files = [] }]) => files.map((file) => `${name} ${file}`));
  return ['', '', '', wanted ?? '', ['SSL_', ...prefixes].join(' '), named.join('\n'), ...servers];
}

/** Finds and describes the server on a machine. Changes nothing. Rejects with an Error that quotes the machine. */
export function inspectMachine(session: SshSession, search: ServerSearch): Promise<MachineFacts> {
  return queryGuest(session, {
    script: withNodeVariables(surveyScript, { files: search.carry ?? [] }),
    arguments: surveyArguments(search),
    schema: surveySchema,
    deadlineMs: surveyMs,
  });
}

/**
 * Parses an address from `/proc/net/tcp`, which prints each four bytes in host byte order (always little-endian on EC2). Null if it is
 * malformed. Pure.
 */
export function listeningAt(text: string): Listening | null {
  const [, address = '', port = ''] = /^((?:[0-9A-F]{8}){1,4}):([0-9A-F]{4})$/i.exec(text) ?? [];
  const words = address.match(/.{8}/g)?.map((word) => Buffer.from(word, 'hex').reverse());
  return words === undefined ? null : { host: hostOf(Buffer.concat(words)), port: Number.parseInt(port, 16) };
}

/** Formats an IP address. An IPv4-mapped IPv6 address is returned as IPv4. */
function hostOf(bytes: Buffer): string {
  const isMapped = bytes.toString('hex').startsWith('00000000000000000000ffff');
  if (bytes.length === 4 || isMapped) return [...bytes.subarray(-4)].join('.');
  const groups = bytes.toString('hex').match(/.{4}/g) ?? [];
  // `URL` compresses an IPv6 address to its usual short form.
  return new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1);
}
