// Runs Oxlint on the whole workspace. `oxlint .` loads the AWS SDK's types again for each TypeScript project, which takes most of its time,
// and it has no option to use one project for all files. So this program lints a copy that has only one.
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { listFiles } from '../workspace/list-files.js';
import { writeMergedCopy } from './merged-copy.js';

const root = resolve(process.argv[2] ?? join(import.meta.dirname, '../../..'));
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'moult-lint-')));
try {
  const { exitCode = 1 } = await execa('oxlint', ['.'], {
    cwd: writeMergedCopy(root, await listFiles(root), folder),
    preferLocal: true,
    localDir: import.meta.dirname,
    stdio: 'inherit',
    reject: false,
  });
  process.exitCode = exitCode;
} finally {
  rmSync(folder, { recursive: true });
}
