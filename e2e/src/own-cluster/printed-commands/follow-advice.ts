import { expect } from 'vitest';
import type { AdvisedCluster } from '../advised-cluster.js';

/** Provokes advice with a command of the service's own tools, and runs that command as printed. */
export type Scenario = (cluster: AdvisedCluster) => Promise<void>;

export const slowly = { timeout: 60_000, interval: 1_000 };

/** The command in a sentence: in quotes before its node, or else at the end of the line. */
export function findCommand(text: string, subject: string): { readonly node: string; readonly line: string } {
  const sentence = text.split('\n').find((line) => line.includes(subject)) ?? '';
  const { node = '', line = '' } =
    (
      /run (?:on (?<node>[\w -]+)|with the variables of connect): (?<line>.+)$/.exec(sentence) ??
      /"(?<line>sudo [^"]+)" (?:on (?<node>\w+-\d)|there)/.exec(sentence)
    )?.groups ?? {};
  expect(line, `no command for "${subject}" in: ${text}`).not.toBe('');
  return { node, line };
}

/** Passes a line to the shell of the node's login user. */
export function pasteOnNode(cluster: AdvisedCluster, node: string, line: string): Promise<string> {
  return cluster.paste(`ssh dev ${node} -- '${line.replaceAll("'", "'\\''")}'`);
}

/** Runs the command of a warning on the node that it names, and waits until the warning has gone. */
export async function followWarning(cluster: AdvisedCluster, subject: string, there = ''): Promise<void> {
  const { node, line } = findCommand((await cluster.awaitText(new RegExp(subject))).said, subject);
  await pasteOnNode(cluster, node || there, line);
  await expect.poll(async () => (await cluster.readStatus()).said, slowly).not.toContain(subject);
}
