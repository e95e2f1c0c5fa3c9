import { quoteForShell } from '@moult/member-probe/internal';

/** Whether Moult has created the cluster, or adopted it. */
export type ClusterOrigin = 'adopted' | 'created';

/** An adopted cluster gets placeholders, because Moult knows neither the programs' user nor their configuration files. */
const programs = {
  created: {
    patronictl: 'sudo -u postgres patronictl -c /run/postgres/patroni.json',
    psql: 'sudo -u postgres psql -h /run/postgres',
  },
  adopted: { patronictl: 'patronictl -c PATRONI_CONFIG', psql: 'psql -U SUPERUSER' },
} as const;

/** The command line with which an operator runs `patronictl` on a node. Pure. */
export function formatPatronictl(origin: ClusterOrigin, ...words: readonly string[]): string {
  return [programs[origin].patronictl, ...words.map(quoteWord)].join(' ');
}

/** The command line with which an operator runs `psql` on a node. Pure. */
export function formatPsql(origin: ClusterOrigin, ...words: readonly string[]): string {
  return [programs[origin].psql, ...words.map(quoteWord)].join(' ');
}

/** The command line that removes a value of `ALTER SYSTEM` from one member of a cluster that Moult has created. Pure. */
export function formatReset(parameter: string): string {
  return formatPsql('created', '-c', `ALTER SYSTEM RESET ${parameter}`, '-c', 'SELECT pg_reload_conf()');
}

function quoteWord(word: string): string {
  if (/^[\w=.-]+$/.test(word)) return word;
  // Double quotes keep a statement with string literals readable.
  return word.includes("'") && !/["$`\\!]/.test(word) ? `"${word}"` : quoteForShell(word);
}
