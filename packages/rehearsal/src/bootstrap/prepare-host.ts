import { ignoreFolder } from '@moult/aws/internal';
import { bootstrap, type Purpose } from './bootstrap.js';
import { checkout, foundFile, stateDir } from './folders.js';
import { explainUnsupportedHost, otherWays } from './host-support.mjs';
import { readMachine } from './machine.js';
import type { Missing } from './probe.js';
import { missingText, summary } from './render.js';
import { returnFilesOnExit } from './return-files.js';

/** A command that prepares its host. */
export interface HostRequest {
  readonly purpose: Purpose;
  /** The command as the user types it, without `args`: `npm run rehearse --`. */
  readonly command: string;
  readonly args: readonly string[];
  /** The script that Node.js runs to repeat the command, and any arguments that precede `args`. */
  readonly program: readonly string[];
  /** Files that the command writes outside Moult's folders. */
  readonly outputs?: readonly string[];
  /** Whether to print the table of prerequisites. */
  readonly verbose: boolean;
}

/** The result of preparing a host. `repeated` means that the whole command has already run, under sudo. */
export type Preparation =
  | { readonly kind: 'ready' }
  | { readonly kind: 'repeated'; readonly exitCode: number }
  | { readonly kind: 'refused'; readonly missing: readonly Missing[] };

const say = (text: string): void => void process.stderr.write(text);

/** Installs what a command needs, and sets this process's variables accordingly. Only a local cloud needs root or a particular host. */
export async function prepareHost(request: HostRequest): Promise<Preparation> {
  const { purpose, outputs = [], verbose } = request;
  const machine = await readMachine(stateDir);
  returnFilesOnExit(machine, [checkout ?? stateDir, ...outputs]);
  if (purpose !== 'aws') {
    const reason = await explainUnsupportedHost(machine);
    if (reason !== undefined) return refuse('host', reason, otherWays);
    if (!machine.isRoot) return await repeatAsRoot(request);
    addSystemFoldersToPath();
  }
  ignoreFolder(stateDir);
  const result = await bootstrap(machine, purpose, { foundFile, say });
  if (result.kind === 'refused') return result;
  const detail = `${process.versions.node} (${process.execPath})`;
  if (verbose) say(summary([{ kind: 'found', name: 'Node.js', detail }, ...result.settled]));
  return { kind: 'ready' };
}

/** Like {@link prepareHost}, but prints a refusal. Returns the exit code if the command ends here. */
export async function prepareHostOrExplain(request: HostRequest): Promise<number | undefined> {
  const result = await prepareHost(request);
  if (result.kind === 'ready') return undefined;
  if (result.kind === 'repeated') return result.exitCode;
  say(missingText(result.missing));
  return 1;
}

async function repeatAsRoot(request: HostRequest): Promise<Preparation> {
  const { offerSudo } = await import('./sudo.js');
  const offer = await offerSudo(request);
  return offer.kind === 'repeated' ? offer : refuse('privileges', offer.reason, offer.next);
}

function refuse(name: string, reason: string, next: string): Preparation {
  return { kind: 'refused', missing: [{ kind: 'missing', name, reason, next }] };
}

/** Under sudo, the PATH is the user's. On Debian it lacks the folders of `iptables`, `losetup` and the programs that dpkg needs. */
function addSystemFoldersToPath(): void {
  const folders = process.env['PATH']?.split(':') ?? [];
  process.env['PATH'] = [...new Set([...folders, '/usr/local/sbin', '/usr/sbin', '/sbin'])].join(':');
}
