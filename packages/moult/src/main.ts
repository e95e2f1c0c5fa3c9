#!/usr/bin/env node
import { readFileSync } from 'node:fs';
import { Command } from 'commander';
import { programs } from './index.js';
import { start } from './start.js';

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  version: string;
};

const top = new Command('moult')
  .description('Replaces the machines of a cluster one at a time; its data stays.')
  .version(version)
  .showHelpAfterError('(moult --help lists all commands)')
  .enablePositionalOptions()
  .configureHelp({ subcommandTerm: (command) => command.name() })
  .addHelpText(
    'after',
    `
Begin with a rehearsal, which needs no AWS account:
  npx moult rehearse

Each command has its own help: npx moult infra-v2 --help`,
  );
for (const program of programs) {
  // What follows belongs to the program, its --help too.
  top
    .command(program.name)
    .description(program.says)
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .argument('[arguments...]')
    .action((args: readonly string[]) => start(program, args));
}
await top.parseAsync();
