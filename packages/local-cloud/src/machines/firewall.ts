import { runHostCommand } from './host-command.js';

/** An iptables rule: its table, chain and match with its target. */
export interface Rule {
  readonly table: 'nat' | 'filter' | 'mangle';
  readonly chain: string;
  readonly match: readonly string[];
  /** The rule's position in its chain. Use `first` if a rule of the host's own firewall could otherwise match earlier. */
  readonly place: 'first' | 'last';
}

/** Makes iptables wait up to ten seconds for its lock. */
const lock = ['-w', '10'];

/** Adds an iptables rule with a comment, by which {@link removeRules} finds it later. */
export async function addRule(rule: Rule, comment: string): Promise<void> {
  await runHostCommand('iptables', [
    ...lock,
    ...['-t', rule.table, rule.place === 'first' ? '-I' : '-A', rule.chain],
    ...rule.match,
    ...['-m', 'comment', '--comment', comment],
  ]);
}

/** Removes every iptables rule whose comment begins with `comment` and whose arguments include all of `having`. */
export async function removeRules(comment: string, having: readonly string[] = []): Promise<void> {
  // One call lists all tables, each of which begins with a line such as `*nat`.
  const [, ...tables] = (await runHostCommand('iptables-save', [])).split(/^\*/m);
  for (const saved of tables) {
    const [table = ''] = saved.split('\n', 1);
    for (const deletion of deletionsFor(saved, comment, having)) {
      await runHostCommand('iptables', [...lock, '-t', table, ...deletion]);
    }
  }
}

/** Parses `iptables-save` output and returns the arguments that delete each rule with that comment. Comments must not contain spaces. */
export function deletionsFor(saved: string, comment: string, having: readonly string[] = []): string[][] {
  return saved
    .split('\n')
    .filter((line) => line.startsWith('-A '))
    .map((line) => line.split(' ').map((word) => word.replaceAll('"', '')))
    .filter(
      (words) => words[words.indexOf('--comment') + 1]?.startsWith(comment) && words.includes('--comment'),
    )
    .filter((words) => having.every((word) => words.includes(word)))
    .map((words) => ['-D', ...words.slice(1)]);
}
