import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { workspace } from '@moult/rehearsal';
import { execa } from 'execa';

/** The code blocks of one language in a page below `docs`, in order. */
export async function guideBlocks(language: string, page: string): Promise<readonly string[]> {
  const text = await readFile(join(workspace, `docs/${page}.md`), 'utf8');
  const blocks = [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)];
  return blocks.flatMap(([, name, lines]) => (name === language && lines !== undefined ? [lines] : []));
}

/**
 * Runs the commands in docs/reference/consul.md that configure a Consul agent, and returns the `agent.json` that they write. A stub `aws`
 * command serves `parameters`, keyed by their names below `/moult/ENVIRONMENT/`.
 */
export async function agentConfiguration(parameters: Readonly<Record<string, string>>): Promise<string> {
  const lines = (await guideBlocks('', 'reference/consul')).find((text) => text.includes('>agent.json'));
  if (lines === undefined) throw new Error('the guide writes no agent.json');
  const answers = Object.entries(parameters).map(([name], at) => `*/${name}\\ *) echo "$PARAMETER_${at}" ;;`);
  const env = Object.fromEntries(Object.values(parameters).map((value, at) => [`PARAMETER_${at}`, value]));
  const aws = `aws() { case "$* " in ${answers.join(' ')} *) return 1 ;; esac; }`;
  const script = `${aws}\n${lines.replace('>agent.json', '')}`;
  return (await execa('sh', ['-euc', script], { env })).stdout;
}
