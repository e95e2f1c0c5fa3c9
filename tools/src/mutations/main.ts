import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { allMutations, selectMutations } from './catalogue.js';
import { copyWorkspace } from './copy-workspace.js';
import { runMutations } from './run-mutations.js';
import { TestRunner } from './test-runner.js';

/**
 * Usage: `main.ts [--group engine|data] [FILTER...]`. Removes each selected safety rule in a temporary copy of the
 * workspace and runs its test. Returns 1 unless every mutant is killed.
 */
async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    options: { group: { type: 'string' } },
    allowPositionals: true,
  });
  const mutations = selectMutations(allMutations, { group: values.group, filters: positionals });
  if (mutations.length === 0) {
    console.error('No mutation matches. Usage: main.ts [--group engine|data] [FILTER...]');
    return 1;
  }
  const copy = realpathSync(mkdtempSync(join(tmpdir(), 'moult-mutations-')));
  // Delete the workspace copy in an exit handler, because Vitest calls process.exit on SIGINT and SIGTERM, which skips `finally` blocks.
  process.once('exit', () => rmSync(copy, { recursive: true, force: true }));
  copyWorkspace(join(import.meta.dirname, '../../..'), copy);
  process.chdir(copy);
  hideAwsCredentials(copy);
  await using runner = await TestRunner.start(copy);
  let killed = 0;
  for await (const { mutation, verdict } of runMutations(copy, runner, mutations)) {
    if (verdict.kind === 'killed') {
      killed += 1;
      console.log(`killed    ${mutation.rule} (${verdict.detail.split('\n', 1).join().slice(0, 80)})`);
    } else {
      console.log(`${verdict.kind.toUpperCase().padEnd(9)} ${mutation.rule}: ${verdict.detail}`);
      console.log(`          ${mutation.file}, tested by ${mutation.test.join(': ')}`);
    }
  }
  console.log(`${String(killed)} of ${String(mutations.length)} mutants killed`);
  return killed === mutations.length ? 0 : 1;
}

/**
 * Hides the user's AWS credentials. With a safety check removed, the code may reach an AWS client that its test has not faked, and must not
 * change a real account.
 */
function hideAwsCredentials(copy: string): void {
  for (const name of Object.keys(process.env))
    if (name.startsWith('AWS_')) Reflect.deleteProperty(process.env, name);
  process.env['AWS_CONFIG_FILE'] = join(copy, 'missing');
  process.env['AWS_SHARED_CREDENTIALS_FILE'] = join(copy, 'missing');
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
}

process.exitCode = await main();
