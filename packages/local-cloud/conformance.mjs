/**
 * Runs the conformance suite against a target: `node conformance.mjs --target local|memory|aws|moto`. On AWS it first shows a cost estimate
 * and asks for confirmation (unless `--yes` is given), and removes the tests' resources at the end. `--clean-up` runs no tests and removes
 * the resources of killed runs.
 */
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';

const { values, positionals } = parseArgs({
  options: {
    target: { type: 'string', default: 'local' },
    yes: { type: 'boolean', default: false },
    'clean-up': { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
const onAws = values.target === 'aws';
const env = {
  ...process.env,
  MOULT_TARGET: values.target,
  MOULT_CONFORMANCE_RUN: `${Date.now()}-${process.pid}`,
};
const start = (command, args) =>
  spawnSync(command, args, { cwd: import.meta.dirname, stdio: 'inherit', env }).status ?? 1;
const account = (...args) =>
  start(process.execPath, [
    '--conditions=@moult/source',
    '--import',
    'tsx',
    'src/conformance/account.ts',
    ...args,
  ]);

function rows() {
  // Ctrl-C must stop the tests but not this process, which still has to clean up.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
  const code = start('npx', [
    'vitest',
    'run',
    '--config',
    'vitest.int.config.mts',
    ...(positionals.length > 0 ? positionals : ['src/conformance']),
  ]);
  return onAws ? Math.max(code, account('--after')) : code;
}

if (values['clean-up']) process.exitCode = onAws ? account() : 0;
else {
  const refused = onAws ? account('--before', ...(values.yes ? ['--yes'] : [])) : 0;
  process.exitCode = refused === 0 ? rows() : refused;
}
