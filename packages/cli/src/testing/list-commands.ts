import { captureOutput } from './capture-output.js';

/** Runs a command line, and returns its exit code. */
export type Program = (args: readonly string[]) => Promise<number>;

/** Lists every command below `path`, with the options that its help text shows. */
export async function listCommands(
  program: Program,
  path: readonly string[] = [],
): Promise<{ name: string; options: string[] }[]> {
  const { stdout } = await captureOutput(() => program([...path, '--help']));
  const [, listed] = /^Commands:\n([^]*?)(?:\n\n|$(?!\n))/m.exec(stdout) ?? [];
  if (listed === undefined)
    return [{ name: path.join(' '), options: [...(stdout.match(/(?<=^ {2})--[\w-]+/gm) ?? [])] }];
  const found = [];
  for (const name of listed.match(/(?<=^ {2})[a-z-]+/gm) ?? [])
    if (name !== 'help') found.push(...(await listCommands(program, [...path, name])));
  return found;
}
