/**
 * Records the exports and commands of a commit that counts as released: `npx tsx tools/src/released/main.ts COMMIT`.
 * It reads that commit's own sources and never overwrites a fixture.
 */
import { execa } from 'execa';
import { recordFixture, root } from './baseline.js';
import { checkOut } from './checkout.js';
import { readCommands } from './commands.js';
import { readExports } from './exports.js';

const [commit] = process.argv.slice(2);
if (commit === undefined || !/^[0-9a-f]{7,40}$/.test(commit)) {
  process.stderr.write('Usage: npx tsx tools/src/released/main.ts ABBREVIATED_COMMIT_HASH\n');
  process.exit(2);
}
const { stdout: hash } = await execa('git', ['rev-parse', '--verify', `${commit}^{commit}`], { cwd: root });
const { folder } = await checkOut(root, hash);
recordFixture(commit, 'exports.json', readExports(folder));
recordFixture(commit, 'commands.json', await readCommands(folder));
