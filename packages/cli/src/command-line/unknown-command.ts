import { catalogue, findNearest } from '@moult/operator/internal/catalogue';
import type { Command } from 'commander';

/** What to use instead of words that other tools have. A hint applies if the program has the command `use`. */
const hints: readonly { readonly words: readonly string[]; readonly use: string; readonly says: string }[] = [
  {
    words: ['create', 'upgrade', 'deploy'],
    use: 'apply',
    says: 'moult apply ENV creates or upgrades a cluster of moult.config.ts. For a ready-made release, name it first: moult RELEASE upgrade.',
  },
  {
    words: ['resize'],
    use: 'apply',
    says: 'Change nodes, instanceType or volume in moult.config.ts, then run moult apply ENV.',
  },
  { words: ['apply', 'deploy'], use: 'upgrade', says: 'The command upgrade replaces the machines.' },
  {
    words: ['validate'],
    use: 'list',
    says: 'moult list validates moult.config.ts, and needs no AWS account.',
  },
  {
    words: ['rotate-passwords'],
    use: 'renew-certificates',
    says: 'The command renew-certificates rotates passwords with --passwords.',
  },
  { words: ['reboot'], use: 'restart', says: 'The command restart reboots the nodes with --reboot.' },
];

/** Safety rule: a guess never suggests a command that destroys something, because a user may paste it unread. */
const destructive = new Set([
  ...catalogue.filter(({ isDestructive }) => isDestructive === true).map(({ name }) => name),
  'prune',
  'revoke',
]);

/** Explains a command line whose first word is none of `names`. `launcher` precedes the words. Pure. */
export function explainUnknownCommand(
  [word = '', next = '', ...rest]: readonly string[],
  names: readonly string[],
  launcher: string,
): string {
  const unknown = `error: unknown command '${word}'`;
  const hint = hints.find(({ words, use }) => words.includes(word) && names.includes(use));
  if (hint !== undefined) return `${unknown}\n${hint.says}`;
  if (names.includes(next))
    return `${unknown}\nThe command comes first: ${[launcher, next, word, ...rest].join(' ')}`;
  if (hints.some(({ words }) => words.includes(word))) return unknown;
  const nearest = findNearest(word, names);
  return nearest === undefined || destructive.has(nearest)
    ? unknown
    : `${unknown}\n(Did you mean ${nearest}?)`;
}

/** Makes a group of commands explain an unknown one, instead of Commander's own guess. */
export function explainUnknownCommands(group: Command, launcher: string): Command {
  return group.on('command:*', (operands: readonly string[], options: readonly string[]) => {
    const names = group.commands.map((one) => one.name());
    group.error(explainUnknownCommand([...operands, ...options], names, launcher), {
      code: 'commander.unknownCommand',
    });
  });
}
