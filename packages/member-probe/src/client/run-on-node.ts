import type { ClusterConnection } from '@moult/service';

/** Runs a script as root on a node, and returns its output. Rejects if it fails. */
export async function runOnNode(
  connection: ClusterConnection,
  node: string,
  script: string,
  deadlineMs = 60_000,
): Promise<string> {
  if (connection.run === undefined) throw new Error('the connection cannot run scripts');
  const { code, stdout, stderr } = await connection.run(node, { text: `set -eu\n${script}`, deadlineMs });
  if (code !== 0) throw new Error(`${node}: ${(stderr.trim() || stdout.trim()).slice(0, 500)}`);
  return stdout.trim();
}

/** Quotes any text as one word of a script. Pure. */
export function quoteForShell(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
