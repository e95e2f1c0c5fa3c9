// npm's `prepare` script. It does nothing after an installation in a checkout. When the repository is installed from its git URL, npm sets
// `npm_package_resolved`, and this bundles the `moult` command.
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';

if (process.env['npm_package_resolved'] !== undefined) {
  const args = ['--conditions=@moult/source', '--import', 'tsx', 'tools/src/bundle/main.ts'];
  const cwd = dirname(dirname(fileURLToPath(import.meta.url)));
  process.exitCode = spawnSync(process.execPath, args, { cwd, stdio: 'inherit' }).status ?? 1;
}
