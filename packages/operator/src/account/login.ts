import { homedir } from 'node:os';
import {
  type Clients,
  findKeyPair,
  listPublicKeys,
  type SshAuth,
  SshFailed,
  variable,
} from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { shellWord } from '../messages/shell-word.js';
import { CommandFailed } from '@moult/service';
import type { Config } from './settings/config.js';
import { nameFlagAndVariable } from './settings/sources.js';
import { type KeyFile, readKeyFile } from './key-file.js';
import { readSshKeyPaths } from './ssh-config.js';
import { formatAwsCommand } from '../messages/aws-command.js';

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Selects the SSH key: the identity file, or else the local key that matches the EC2 key pair. Refuses a key that does not match, because instances
 * launched with that pair would reject it.
 */
export async function loginFor(
  config: Pick<Config, 'keyPair' | 'identityFile'>,
  clients: Pick<Clients, 'ec2Reads'>,
  environment: Environment,
): Promise<SshAuth> {
  const file = await loadIdentity(config, environment);
  const pair = await findKeyPair(clients.ec2Reads, config.keyPair);
  if (pair === null) {
    throw CommandFailed.of(
      'key-pair-not-found',
      1,
      `EC2 has no key pair ${config.keyPair} in this region.`,
      formatAwsCommand(
        await clients.ec2Reads.config.region(),
        `ec2 import-key-pair --key-name ${shellWord(config.keyPair)} --public-key-material fileb://KEY.pub`,
      ),
    );
  }
  return loginWith({ keyPair: config.keyPair, publicKey: pair.publicKey }, file, environment);
}

/** Selects the SSH key for existing instances. If EC2 does not know their key pair, uses the identity file, else the agent, else the first local SSH key. */
export async function loginToExisting(
  config: { readonly keyPair: string | null; readonly identityFile?: string },
  clients: Pick<Clients, 'ec2Reads'>,
  environment: Environment,
): Promise<SshAuth> {
  const { keyPair } = config;
  const file = await loadIdentity(config, environment);
  const pair = keyPair === null ? null : await findKeyPair(clients.ec2Reads, keyPair);
  return loginWith({ keyPair: keyPair ?? '', publicKey: pair?.publicKey }, file, environment);
}

interface Identity {
  readonly path: string;
  readonly key: KeyFile;
}

async function loadIdentity(
  { identityFile }: { readonly identityFile?: string },
  environment: Environment,
): Promise<Identity | null> {
  const path = identityFile?.replace(/^~(?=\/)/, homeOf(environment));
  return path === undefined ? null : { path, key: await readIdentityFile(path) };
}

function homeOf(environment: Environment): string {
  return variable(environment, 'HOME') ?? homedir();
}

function loginWith(
  { keyPair, publicKey }: { readonly keyPair: string; readonly publicKey: string | null | undefined },
  file: Identity | null,
  environment: Environment,
): Promise<SshAuth> {
  const wanted = publicKey?.split(' ').slice(0, 2).join(' ') ?? null;
  const at = { keyPair, wanted, own: socketOf(environment) };
  const home = homeOf(environment);
  return file === null ? searchIdentities(at, home) : useConfiguredIdentity(at, file, home);
}

/** The EC2 key pair whose key is searched for, and the socket of this shell's SSH agent. */
interface Wanted {
  readonly keyPair: string;
  /** The key pair's public key as `TYPE BASE64`; null if EC2 does not return it. */
  readonly wanted: string | null;
  readonly own: string | undefined;
}

async function readIdentityFile(path: string): Promise<KeyFile> {
  return readKeyFile(path).catch((error: unknown) => {
    const because = errorMessage(error);
    throw CommandFailed.of('ssh-key-unusable', 1, `The identity file cannot be read: ${because}.`);
  });
}

/** Uses the configured identity file, directly or through an agent that holds its private key. */
async function useConfiguredIdentity(
  { keyPair, wanted, own }: Wanted,
  { path, key }: { readonly path: string; readonly key: KeyFile },
  home: string,
): Promise<SshAuth> {
  const { publicHalf } = key;
  if (wanted !== null && publicHalf !== null && publicHalf !== wanted) {
    throw CommandFailed.of(
      'ssh-key-mismatch',
      1,
      `${path} ${keyMismatchText(keyPair)}; specify the right file with ${nameFlagAndVariable('identityFile')}.`,
    );
  }
  if (key.kind === 'private') {
    const { privateKey } = key;
    // The SSH agent is kept as a fallback, because instances launched with another key pair may accept one of its keys.
    const auth = { kind: 'key', privateKey, file: path } as const;
    return own === undefined ? auth : { ...auth, agent: own };
  }
  const sockets = [own ?? [], (await readSshKeyPaths(home)).agents].flat();
  const held = publicHalf === null ? null : await findAgentWithKey(publicHalf, sockets);
  if (held?.kind === 'held') return { ...held.auth, file: path };
  throw CommandFailed.of('ssh-key-unusable', 1, `${path}: ${key.because}.`, wayIn(path, key));
}

/** Searches the agents and files that OpenSSH would use for the key pair's key. */
async function searchIdentities({ keyPair, wanted, own }: Wanted, home: string): Promise<SshAuth> {
  const { agents, files } = await readSshKeyPaths(home);
  const sockets = [own ?? [], agents].flat();
  const [socket] = sockets;
  if (wanted === null && socket !== undefined) return { kind: 'agent', socket };
  const held = wanted === null ? null : await findAgentWithKey(wanted, sockets);
  if (held?.kind === 'held') return held.auth;
  const inFile = await loadKey(files, { keyPair, wanted });
  if (inFile !== null) return inFile;
  if (held?.because !== undefined) throw CommandFailed.of('ssh-key-unusable', 1, `${held.because}.`);
  throw CommandFailed.of(
    socket === undefined ? 'no-ssh-key' : 'ssh-key-mismatch',
    1,
    socket === undefined
      ? 'No SSH key was found, and no SSH agent is running (SSH_AUTH_SOCK). Start one and ssh-add the key, or use --identity-file.'
      : `the SSH agent ${keyMismatchText(keyPair)}; ssh-add it, or use --identity-file.`,
  );
}

async function loadKey(
  files: readonly string[],
  { keyPair, wanted }: { readonly keyPair: string; readonly wanted: string | null },
): Promise<SshAuth | null> {
  for (const path of files) {
    const key = await readKeyFile(path).catch(() => null);
    if (key === null || (wanted !== null && key.publicHalf !== wanted)) continue;
    // If EC2 does not return the key pair's public key, any key might be the right one, so an unusable key file is skipped instead of
    // reported.
    if (wanted === null && key.kind !== 'private') continue;
    if (key.kind === 'private') return { kind: 'key', privateKey: key.privateKey, file: path };
    const where = `The key of key pair ${keyPair} is in ${path}`;
    throw CommandFailed.of('ssh-key-unusable', 1, `${where}: ${key.because}.`, wayIn(path, key));
  }
  return null;
}

/** Whether an SSH agent holds a key. `because` is the error if an agent could not be queried. */
type Held =
  | { readonly kind: 'held'; readonly auth: SshAuth }
  | { readonly kind: 'nowhere'; readonly because?: string };

async function findAgentWithKey(first: string, sockets: readonly string[]): Promise<Held> {
  let nowhere: Held = { kind: 'nowhere' };
  for (const socket of sockets) {
    try {
      const keys = await listPublicKeys({ kind: 'agent', socket });
      if (keys.includes(first)) return { kind: 'held', auth: { kind: 'agent', socket, first } };
    } catch (error) {
      if (!(error instanceof SshFailed)) throw error;
      nowhere = { kind: 'nowhere', because: error.message };
    }
  }
  return nowhere;
}

function keyMismatchText(keyPair: string): string {
  return `does not hold the key of key pair ${keyPair}, so no machine would accept the login`;
}

/** Suggests `ssh-add` for a key with a passphrase. */
function wayIn(path: string, { kind }: KeyFile): string | undefined {
  return kind === 'locked' ? `ssh-add ${shellWord(path)}` : undefined;
}

function socketOf(environment: Environment): string | undefined {
  return variable(environment, 'SSH_AUTH_SOCK');
}
