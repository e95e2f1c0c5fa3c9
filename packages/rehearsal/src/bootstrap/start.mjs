// `start.mjs PROGRAM ARGUMENTS…` starts a TypeScript program of a checkout that may have no npm packages yet. The program runs in this
// process, so that it controls signals, the terminal and the exit code. It installs its other prerequisites itself.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { defaultDockerSocket, explainUnsupportedHost, otherWays } from './host-support.mjs';

const [program = '', ...args] = process.argv.slice(2);

// The program refuses an unsupported host too, but only after a minute of installing packages.
if (!existsSync('node_modules') && startsLocalCloud()) {
  const { platform, arch, env } = process;
  const reason = await explainUnsupportedHost({ platform, arch, env, dockerSocket: defaultDockerSocket });
  if (reason !== undefined) {
    console.error(`${reason}\nnext: ${otherWays}`);
    process.exit(1);
  }
}

const { status } = spawnSync(process.execPath, ['tools/bootstrap.mjs', '--packages-only'], {
  stdio: 'inherit',
});
if (status !== 0) process.exit(status ?? 1);

// From here on, the process looks as if it had been started with `node --import tsx PROGRAM`.
process.execArgv.push('--import', 'tsx');
process.argv.splice(1, 2, resolve(program));
await import(import.meta.resolve('tsx'));
await import(pathToFileURL(program).href);

/**
 * Whether the arguments alone show that the program needs a local cloud. A definition may name an adopted cluster, which needs none.
 * @returns {boolean}
 */
function startsLocalCloud() {
  // These are the arguments of a plain `npm test`.
  if (args.join(' ') === 'check') return false;
  const withoutCloud = /(^| )(--cloud[ =]aws|--data-from|--help|-h|--list)([ =]|$)/i;
  return !withoutCloud.test(args.join(' ')) && !existsSync('moult.config.ts');
}
