import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Environment } from '../network/variables.js';
import { type Carrier, ProcessStream } from './process-stream.js';
import type { SshTarget } from './session.js';

const run = promisify(execFile);

/** The timeout (ms) of `ssh -G`, which only reads files but may resolve a host name. */
const readMs = 5_000;

/**
 * Routes connections as the user's OpenSSH configuration does: through its `ProxyJump` or `ProxyCommand`, or directly if it has neither or
 * `ssh` is missing. `ssh` itself makes the jump, checks the bastion against `known_hosts`, and never prompts. `options` are passed to every
 * `ssh`.
 */
export function userSshRoute(
  environment: Environment,
  options: readonly string[] = [],
): NonNullable<SshTarget['through']> {
  return async (to) => {
    const command = await resolveProxyCommand(environment, to, options);
    return command === null ? null : new ProcessStream({ ...command, environment });
  };
}

/**
 * Names the jump host or proxy command that the user's SSH configuration uses for a host, such as `ProxyJump bastion`; null for a direct
 * connection. Does not connect.
 */
export async function findUserJumpHost(environment: Environment, to: SshHost): Promise<string | null> {
  return (await resolveProxyCommand(environment, to, []))?.name ?? null;
}

/** The destination of an `ssh` command. */
interface SshHost {
  readonly host: string;
  readonly port: number;
  readonly user: string;
}

async function resolveProxyCommand(
  environment: Environment,
  to: SshHost,
  options: readonly string[],
): Promise<Omit<Carrier, 'environment'> | null> {
  const asked = ['-G', ...options, '-p', String(to.port), '-l', to.user, '--', to.host];
  const read = await run('ssh', asked, { env: environment, timeout: readMs }).catch(() => null);
  return commandFor(read?.stdout ?? '', { ...to, options, shell: environment['SHELL'] ?? '/bin/sh' });
}

/** Derives the proxy command from the output of `ssh -G`; null if there is none. Pure. */
export function commandFor(
  settings: string,
  to: SshHost & {
    readonly options: readonly string[];
    readonly shell: string;
  },
): Omit<Carrier, 'environment'> | null {
  const valueOf = (keyword: string): string | undefined => {
    const [, value] = new RegExp(`^${keyword} (.+)$`, 'm').exec(settings) ?? [];
    return value === 'none' ? undefined : value;
  };
  const jump = valueOf('proxyjump');
  if (jump !== undefined) return jumpCommand(jump, to, to.options);
  const own = valueOf('proxycommand');
  if (own === undefined) return null;
  if (valueOf('proxyusefdpass') === 'yes')
    throw new Error(
      'ProxyUseFdpass of the SSH configuration cannot be used here; set it to no for this host',
    );
  const tokens: Readonly<Record<string, string>> = {
    '%%': '%',
    '%h': to.host,
    '%n': to.host,
    '%p': String(to.port),
    '%r': to.user,
  };
  const line = own.replaceAll(/%./g, (token) => tokens[token] ?? token);
  return { command: [to.shell, '-c', `exec ${line}`], name: 'ProxyCommand' };
}

/** The `ssh` command that tunnels a connection through a chain of jump hosts. Pure. */
export function jumpCommand(
  jump: string,
  { host, port }: Pick<SshHost, 'host' | 'port'>,
  options: readonly string[],
): Omit<Carrier, 'environment'> {
  const hosts = jump.split(',');
  const last = hosts.at(-1) ?? '';
  const before = hosts.slice(0, -1);
  const over = before.length === 0 ? [] : ['-J', before.join(',')];
  const target = `${host.includes(':') ? `[${host}]` : host}:${String(port)}`;
  // `ssh` must not prompt, because the terminal is for Moult's own prompts.
  const words = [...options, '-o', 'BatchMode=yes', ...over, '-W', target, '--', uriOf(last)];
  return { command: ['ssh', ...words], name: `ProxyJump ${jump}` };
}

/** Resolves a host alias from the SSH configuration to its real name or address. */
export async function resolveHostName(environment: Environment, hop: string): Promise<string> {
  const read = await run('ssh', ['-G', '--', uriOf(hop)], { env: environment, timeout: readMs }).catch(
    () => null,
  );
  const [, name = hop.replace(/^.*@|:\d+$/g, '')] = /^hostname (.+)$/m.exec(read?.stdout ?? '') ?? [];
  return name;
}

function uriOf(jump: string): string {
  return jump.startsWith('ssh://') ? jump : `ssh://${jump}`;
}
