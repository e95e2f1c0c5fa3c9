import { readVia, type SshTarget } from '@moult/aws/internal';
import type { CommandHints } from './command-hints.js';
import { shellWord } from './shell-word.js';

/** The settings that select the route to an instance. */
type SshRouteSettings = Readonly<Partial<Record<'region' | 'via', string | undefined>>>;

/**
 * The `ssh` command that logs in as Moult does. With a key file it offers only that key, because a server disconnects after a few wrong ones. Null if
 * the key is in neither a file nor an agent. Pure.
 */
export function sshCommand(
  address: string,
  { user, auth }: Pick<SshTarget, 'user' | 'auth'>,
  by: SshRouteSettings = {},
): string | null {
  if (auth.kind === 'key' && auth.file === undefined) return null;
  const key = auth.file === undefined ? [] : ['-i', shellWord(auth.file), '-o', 'IdentitiesOnly=yes'];
  return ['ssh', ...over(by), ...key, `${user}@${address}`].join(' ');
}

function over({ region, via: named }: SshRouteSettings): readonly string[] {
  const via = named === undefined ? null : readVia(named);
  if (via === null) return [];
  if (via.kind === 'bastion') return ['-J', shellWord(via.jump)];
  const there = region === undefined ? '' : ` --region ${region}`;
  const tunnel = `aws ec2-instance-connect open-tunnel --instance-connect-endpoint-id ${via.id} --private-ip-address %h --remote-port %p${there}`;
  return ['-o', shellWord(`ProxyCommand=${tunnel}`)];
}

/** The line of `status` that points to `logs` and `ssh`. Pure. */
export function formatNodeHints(hints: CommandHints): string {
  return `logs: ${hints.other('logs', '--since 1h').text}   shell: ${hints.other('ssh', 'NODE').text}`;
}
