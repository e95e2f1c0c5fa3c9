// Creates packages/NAME-probe and images/NAME in the current workspace. Usage: main.ts service NAME
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { execa } from 'execa';
import { generateServiceFiles, serviceFolders, serviceNameSchema } from './service/service-files.js';

const [kind, name, ...rest] = process.argv.slice(2);
process.exitCode = await generate();

async function generate(): Promise<number> {
  if (kind !== 'service' || name === undefined || rest.length > 0)
    return refuse('usage: main.ts service NAME');
  const read = serviceNameSchema.safeParse(name);
  if (!read.success) return refuse(`service "${name}": ${read.error.issues[0]?.message ?? 'is invalid'}`);
  const folders = serviceFolders(name);
  const taken = folders.find((folder) => existsSync(folder));
  if (taken !== undefined) return refuse(`${taken} exists already: nothing was written`);
  for (const { path, text } of await generateServiceFiles(name, process.cwd())) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text, { flag: 'wx', mode: text.startsWith('#!') ? 0o755 : 0o644 });
    process.stdout.write(`${path}\n`);
  }
  // Format the generated files, because their line breaks depend on the length of the service name.
  await execa('oxfmt', folders, { preferLocal: true });
  process.stderr.write('Next: npm run catalogue && npm install && npx nx sync\n');
  process.stderr.write('Then see docs/guides/add-a-service.md.\n');
  return 0;
}

function refuse(sentence: string): number {
  process.stderr.write(`${sentence}\n`);
  return 1;
}
