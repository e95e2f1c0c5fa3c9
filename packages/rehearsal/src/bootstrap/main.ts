// `npm run bootstrap` starts no local cloud, so it needs no root and refuses no host: it installs what this user can use here.
import { stateDir } from './folders.js';
import { explainUnsupportedHost, otherWays } from './host-support.mjs';
import { readMachine } from './machine.js';
import { prepareHostOrExplain } from './prepare-host.js';

const [, script = '', ...args] = process.argv;
const wanted = args.includes('--tests') ? 'tests' : 'rehearsal';
const skipped = await explainSkippedCloud();
process.exitCode = await prepareHostOrExplain({
  purpose: skipped === undefined ? wanted : 'aws',
  command: 'npm run bootstrap --',
  args,
  program: [script],
  verbose: !args.includes('--quiet'),
});
if (skipped !== undefined) process.stderr.write(`Docker and moto were skipped: ${skipped}\n`);

async function explainSkippedCloud(): Promise<string | undefined> {
  const machine = await readMachine(stateDir);
  const unsupported = await explainUnsupportedHost(machine);
  if (unsupported !== undefined) return `${unsupported} You can ${otherWays}.`;
  return machine.isRoot ? undefined : 'they need root. npm run rehearse offers to install them under sudo.';
}
