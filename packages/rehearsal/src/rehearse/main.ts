import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { foundFile } from '../cloud/workspace.js';

// Loads the settings that the bootstrap script detected, such as Terraform's location. Under Nx, they are already loaded.
if (existsSync(foundFile)) process.loadEnvFile(foundFile);

const { commandEnvironment } = await import('@moult/aws/internal');
const { runProgram } = await import('./program.js');
const { confirmCost: agree, cleanUp } = await import('./account-commands.js');
const { rehearseInTerminal } = await import('./in-terminal.js');
const { chooseSubject } = await import('../own/own-rehearsal.js');
const { prepareRehearsal } = await import('./prepare.js');
process.exitCode = await runProgram(process.argv.slice(2), {
  environment: commandEnvironment(process.env),
  seed: randomInt(2 ** 31),
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(text),
  prepare: (request, invoked) => prepareRehearsal(request, { ...invoked, folder: process.cwd() }),
  subject: (request, invoked) => chooseSubject(request, { ...invoked, folder: process.cwd() }),
  rehearse: rehearseInTerminal,
  account: { agree, cleanUp },
});
