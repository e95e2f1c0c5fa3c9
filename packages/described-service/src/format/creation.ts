import { z } from 'zod';
import { type Applications, applicationsSchema } from './creation-applications.js';
import { durationUpTo, port, script } from './values.js';

/** The file that one version is installed from, pinned by its checksum. */
interface PinnedVersion {
  readonly debian?: number;
  readonly url?: string;
  readonly package?: string;
  readonly maven?: string;
  readonly sha256: string;
}

/** The publisher's file of any version. Its URLs contain `{version}`. */
interface Download {
  readonly url: string;
  readonly checksums: string;
  readonly signature?: {
    readonly url: string;
    readonly keys: string;
    readonly fingerprints: readonly string[];
  };
}

/** How a member that has lost its data returns to a healthy cluster. */
interface Rejoin {
  readonly needs: 'all' | 'quorum';
  readonly remove?: string;
  readonly prepare?: string;
  readonly finish?: string;
}

/** A protection that is stored in a cluster's data, so that an older cluster may lack it. */
interface Protection {
  readonly test: string;
  readonly risk: string;
  readonly command: string;
}

/** The texts by which a service's log is read. */
interface LogTexts {
  readonly ready?: string;
  readonly badSetting?: readonly string[];
  readonly wrongVersion?: readonly string[];
  readonly damagedData?: readonly string[];
}

/** The key `create` of a description: how to build the service's image and start its nodes. */
export interface Creation {
  readonly defaultVersion: string;
  readonly debian?: number;
  readonly download?: Download;
  readonly versions?: Readonly<Record<string, PinnedVersion>>;
  readonly files?: Readonly<Record<string, string>>;
  readonly install: string;
  readonly test?: string;
  readonly bootstrap?: string;
  readonly configure?: string;
  readonly start: string;
  readonly initialize?: string;
  readonly stopSignal?: string;
  readonly stopTimeout?: string;
  readonly ports: { readonly peers: readonly number[]; readonly clients?: readonly number[] };
  readonly secrets?: readonly string[];
  readonly certificates?: boolean;
  readonly https?: boolean;
  readonly usesNodeRole?: boolean;
  readonly protections?: Readonly<Record<string, Protection>>;
  readonly login?: { readonly user?: string; readonly password: string };
  readonly applications?: Applications;
  readonly reservedSettings?: readonly string[];
  readonly allNodesVote?: boolean;
  readonly log?: LogTexts;
  readonly rejoin?: Rejoin;
  readonly backup?: { readonly method: 'volume'; readonly secrets?: readonly string[] };
}

/** A node reads its secrets in one request, which SSM limits to ten names. Two are for the certificates. */
const maxSecrets = 8;

const version = z
  .string('must be a version such as 1.2.3')
  .regex(/^\d+\.\d+\.\d+$/, 'must be a version such as 1.2.3');
const debian = z.literal([12, 13], 'must be 12 or 13');
const secret = z.string().regex(/^[A-Z][A-Z0-9_]{0,39}$/, 'must be a name such as ADMIN_PASSWORD');
const template = z.string().regex(/^https:\/\/\S+$/, 'must be a URL that begins with https://');
const fileName = z.string().regex(/^[A-Za-z][\w.-]{0,63}$/, 'must be a file name such as client.py');
const ports = z.array(port, 'must be a list of TCP ports').max(10);

const pinnedVersion = z
  .strictObject({
    debian: debian.exactOptional().describe('The Debian release of its image. Default: `create.debian`.'),
    url: z
      .url({ protocol: /^https?$/ })
      .exactOptional()
      .describe('The URL of the file.'),
    package: z
      .string()
      .regex(/^[a-z0-9][a-z0-9.+-]+=[A-Za-z0-9.+~:-]+(\/all)?$/, 'must be NAME=VERSION, such as hello=2.10-3')
      .exactOptional()
      .describe('A Debian package, as NAME=VERSION. Append /all if its architecture is "all".'),
    maven: script
      .exactOptional()
      .describe('Jars from Maven Central, a line "SHA256  GROUP:ARTIFACT:VERSION" each.'),
    sha256: z
      .string('must be a SHA-256 of 64 hexadecimal digits')
      .regex(/^[0-9a-f]{64}$/i, 'must be a SHA-256 of 64 hexadecimal digits')
      .describe('The SHA-256 of the file, or of the tar archive of the jars.'),
  })
  .refine(
    (one) => ['url', 'package', 'maven'].filter((key) => key in one).length === 1,
    'needs exactly one of url, package and maven',
  );

const download = z.strictObject({
  url: template.includes('{version}', 'must contain {version}').describe('The URL of the file.'),
  checksums: template.describe("The URL of the publisher's SHA-256 or SHA-512 of that file."),
  signature: z
    .strictObject({
      url: template.describe('The URL of a detached OpenPGP signature of the file.'),
      keys: template.describe("The URL of the publisher's public keys."),
      fingerprints: z
        .array(z.string().regex(/^[0-9A-F]{40}$/i, 'must be 40 hexadecimal digits'))
        .min(1)
        .describe('The keys that may have signed it.'),
    })
    .exactOptional()
    .describe('Without it, the first download trusts the checksum list.'),
});

const rejoin = z.strictObject({
  needs: z.enum(['all', 'quorum']).describe('Which of the other members must be healthy.'),
  remove: script.exactOptional().describe('Runs on a healthy member before the data is discarded.'),
  prepare: script.exactOptional().describe('Runs on the emptied node, instead of `bootstrap`.'),
  finish: script.exactOptional().describe('Runs on that node after its start, until it succeeds.'),
});

const protection = z.strictObject({
  test: script.describe('Runs on one node as root. Exits with 0 if the cluster has it, and with 3 if not.'),
  risk: z.string().min(1).describe('Completes the sentence "In this cluster, …".'),
  command: script.describe('The command for `moult ssh` that adds it. Moult only prints it.'),
});

/** Safety rule: a short text would match harmless lines, and could make intact data count as damaged. */
const logText = z
  .string('must be a part of a log line')
  .regex(/^[ -~]*$/, 'must be one line of ASCII characters')
  .refine(
    (text) => text.replaceAll(/[* ]/g, '').length >= 8,
    'needs at least 8 characters besides * and spaces',
  )
  .refine((text) => text.split('*').length <= 3, 'may have * at most twice');

const logTexts = z.array(logText, 'must be a list of texts').min(1).max(20).exactOptional();

const log = z.strictObject({
  ready: logText.exactOptional().describe('The server has started. Earlier lines are ignored.'),
  badSetting: logTexts.describe('The server rejects its configuration.'),
  wrongVersion: logTexts.describe('Another version has written the data.'),
  damagedData: logTexts.describe('Its files are corrupt. `status` then advises a rebuild.'),
});

/** Validates the shape of the key `create`. */
export const creationSchema: z.ZodType<Creation> = z.strictObject({
  defaultVersion: version.describe('The version that `moult init` writes.'),
  debian: debian.exactOptional().describe('The Debian release of the image. Default: 13.'),
  download: download.exactOptional().describe("The publisher's file of any version."),
  versions: z
    .record(version, pinnedVersion)
    .exactOptional()
    .describe('Pinned files by version. With `download`, a package or jars are only a fallback.'),
  files: z
    .record(fileName, script)
    .exactOptional()
    .describe('Text files by name, which the image has in /usr/lib/moult/files for all scripts.'),
  install: script.describe('Installs $MOULT_DOWNLOAD on the image, as root.'),
  test: script.exactOptional().describe('Tests the booted image, as root.'),
  bootstrap: script.exactOptional().describe('Prepares the empty data directory of a new cluster.'),
  configure: script.exactOptional().describe('Writes the configuration before every start.'),
  start: script.describe('Runs the server in the foreground.'),
  initialize: script
    .exactOptional()
    .describe('Runs on the first node of a new cluster after its start, until it succeeds.'),
  stopSignal: z
    .enum(['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'])
    .exactOptional()
    .describe('The signal that stops the server gracefully. Default: SIGTERM.'),
  stopTimeout: durationUpTo('1h')
    .exactOptional()
    .describe('The time between `stopSignal` and SIGKILL. Default: 5m.'),
  ports: z
    .strictObject({
      peers: ports.min(1).describe('Opened between the members.'),
      clients: ports.exactOptional().describe('Opened to applications. `outputs` shows the first.'),
    })
    .describe('The TCP ports to open.'),
  secrets: z
    .array(secret)
    .max(maxSecrets, `may have at most ${String(maxSecrets)} names`)
    .exactOptional()
    .describe('Random values that are generated once for each cluster.'),
  certificates: z.boolean().exactOptional().describe("Gives each node a certificate from the cluster's CA."),
  https: z.boolean().exactOptional().describe('Set if `server.port` serves HTTPS with that certificate.'),
  usesNodeRole: z
    .boolean()
    .exactOptional()
    .describe("False keeps the service's user from the node's IAM role. Default: true."),
  protections: z
    .record(z.string().regex(/^[a-z][\w-]*$/, 'must be a name such as marker'), protection)
    .exactOptional()
    .describe('Protections in the data, such as ACLs. `status` names those that a cluster lacks.'),
  login: z
    .strictObject({
      user: z.string().min(1).exactOptional().describe('Omit for a token.'),
      password: secret.describe('One of `secrets`.'),
    })
    .exactOptional()
    .describe('The login that `access issue` gives to all applications.'),
  applications: applicationsSchema
    .exactOptional()
    .describe('Gives each application its own login. Only older clusters then have `login`.'),
  reservedSettings: z
    .array(z.string().regex(/^[\w.*-]+$/, 'must be the name of a setting, in which * matches any text'))
    .exactOptional()
    .describe('Keys that `service.settings` must not have.'),
  allNodesVote: z
    .boolean()
    .exactOptional()
    .describe('Set if a service without `leader` has a quorum of all its nodes.'),
  log: log
    .exactOptional()
    .describe('Parts of log lines that say why a server keeps failing. In them, * matches any text.'),
  rejoin: rejoin.exactOptional().describe('How an emptied member returns. Enables `replace --rebuild`.'),
  backup: z
    .strictObject({
      method: z.literal('volume').describe("Every member can start from a copy of the leader's volume."),
      secrets: z.array(secret).exactOptional().describe('The secrets that the data depends on.'),
    })
    .exactOptional()
    .describe('Enables `backup` and `restore`.'),
});
