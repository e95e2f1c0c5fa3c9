// Runs a command that installs Moult's packages. While they are not on npm, it serves this checkout's packages from a local registry.
// Usage: main.ts PROGRAM ARGUMENT...
import { execa } from 'execa';
import { publishHere } from './publish-here.js';

const [program = '', ...args] = process.argv.slice(2);

/**
 * Whether Moult's packages are missing from npm. It checks one package, because all are published together. Only a 404 counts as
 * unpublished, not an unreachable registry.
 */
async function isUnpublished(): Promise<boolean> {
  const { failed, stderr } = await execa('npm', ['view', '@moult/cli', 'version'], { reject: false });
  return failed && stderr.includes('npm error code E404');
}

// Ctrl-C also reaches the child processes. This process waits for them to exit, and then cleans up.
const interrupted = new AbortController();
process.on('SIGINT', () => {
  interrupted.abort();
});

async function run(env: Readonly<Record<string, string>>): Promise<void> {
  const { exitCode } = await execa(program, args, { env, stdio: 'inherit', reject: false });
  process.exitCode = exitCode ?? 1;
}

async function runWithPackages(): Promise<void> {
  process.stderr.write('Moult is not published yet: packing this checkout takes about a minute\n');
  await using registry = await publishHere();
  await run({ 'npm_config_@moult:registry': registry.url });
}

try {
  // Run the command without a local registry if it only prints help, or if the packages are on npm.
  if (args.includes('--help') || !(await isUnpublished())) await run({});
  else await runWithPackages();
} catch (error) {
  if (!interrupted.signal.aborted) throw error;
  process.exitCode = 130;
}
