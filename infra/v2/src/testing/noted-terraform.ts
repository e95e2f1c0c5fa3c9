import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** One Terraform invocation: its subcommand and duration (ms). */
interface TerraformRun {
  readonly work: string;
  readonly ms: number;
}

/** A wrapper around Terraform that records each invocation. */
export interface NotedTerraform {
  /** The variables that make a command use the wrapper. */
  readonly env: Readonly<Record<string, string>>;
  /** The invocations since the last call, oldest first. Call it after the command has exited. */
  readonly runs: () => Promise<readonly TerraformRun[]>;
}

/** Writes the Terraform wrapper into a folder. */
export async function noteTerraform(folder: string): Promise<NotedTerraform> {
  const [program, notes] = [join(folder, 'noted-terraform'), join(folder, 'terraform-runs')];
  const terraform = process.env['MOULT_TERRAFORM'] ?? 'terraform';
  const script = `#!/bin/sh
begun=$(date +%s%3N)
"${terraform}" "$@"
code=$?
echo "$1 $(($(date +%s%3N) - begun))" >> "${notes}"
exit $code
`;
  await writeFile(program, script, { mode: 0o700 });
  await writeFile(notes, '');
  return {
    env: { MOULT_TERRAFORM: program },
    runs: async () => {
      const lines = (await readFile(notes, 'utf8')).split('\n').filter((line) => line !== '');
      await writeFile(notes, '');
      return lines.map((line) => {
        const [work = '', ms] = line.split(' ');
        return { work, ms: Number(ms) };
      });
    },
  };
}
