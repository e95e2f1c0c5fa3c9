import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Shell functions that read a node's settings. They fail if the metadata service does not respond. */
const asking = ['setting', 'required'];

/** The names of shell variables that hold secrets. */
const secret = '(secret|key|session|gossip|imds_token)';

/** Lists the rule violations in an image's shell script. `alsoAsking` names the image's own functions that read settings. */
export function shellViolations(path: string, alsoAsking: readonly string[] = []): string[] {
  const text = readFileSync(path, 'utf8');
  const code = text.split('\n').filter((line) => !/^\s*#/.test(line));
  return [
    ...unreadable(path),
    ...unexplained(text),
    ...code.filter(leaksSecret).map((line) => `a secret is an argument: ${line.trim()}`),
    ...code
      .filter((line) => ignoresMetadataFailure(line, [...asking, ...alsoAsking]))
      .map((line) => `silence counts as an empty value: ${line.trim()}`),
  ];
}

function unreadable(path: string): string[] {
  const shell = /^#!\/bin\/bash\n/.test(readFileSync(path, 'utf8')) || path.endsWith('.bash') ? 'bash' : 'sh';
  const { status, stderr } = spawnSync(shell, ['-n', path], { encoding: 'utf8' });
  return status === 0 ? [] : [`no shell can read it: ${stderr.trim()}`];
}

/** Every script must start with a comment that explains its purpose, after the shebang if it has one. */
function unexplained(text: string): string[] {
  const [first = '', second = ''] = text.split('\n');
  // Only scripts that poll the metadata service with metadata.bash may use bash.
  const forBash = first === '#!/bin/bash' && text.includes('metadata.bash');
  if (first.startsWith('#!') && first !== '#!/bin/sh' && !forBash) {
    return [`it is not for a POSIX shell: ${first}`];
  }
  return /^# \w/.test(first.startsWith('#!') ? second : first) ? [] : ['it does not say why it exists'];
}

/** Secrets must be passed in shell variables or pipes, because every user of the instance can read argument lists. */
function leaksSecret(line: string): boolean {
  return new RegExp(`(curl|openssl|jq|printenv|env)\\b[^|\\n]*"\\$${secret}"`).test(line);
}

/**
 * Whether a shell line reads a metadata setting other than in an assignment of its own. Inside a condition or a longer string, a failed
 * read would look like an empty value.
 */
function ignoresMetadataFailure(line: string, functions: readonly string[]): boolean {
  const one = `(${functions.join('|')})`;
  if (!new RegExp(`\\$\\(${one}\\b`).test(line)) return false;
  return !new RegExp(`^\\s*(until |if )?\\w+=\\$\\(${one}( [^)]*)?\\)(;| \\|\\| | && |$)`).test(line);
}
