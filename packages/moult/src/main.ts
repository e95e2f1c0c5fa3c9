#!/usr/bin/env node
import { readFileSync } from 'node:fs';
import { explainUnknownCommands } from '@moult/cli/internal/unknown-command';
import { Command } from 'commander';
import { fullHelp, shortHelp } from './help.js';
import { groups, programs } from './programs.js';
import { start } from './start.js';

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  version: string;
};

const top = new Command('moult')
  .version(version)
  .showHelpAfterError('(moult help all lists all commands)')
  .enablePositionalOptions()
  .helpCommand(false)
  .configureHelp({ formatHelp: () => shortHelp(programs) });

top
  .command('help')
  .argument('[command...]')
  .action(async ([name, ...rest]: readonly string[]) => {
    if (name === undefined) top.outputHelp();
    else if (name === 'all') process.stdout.write(fullHelp(groups));
    // Commander would answer `--help` after an unknown command with the general help.
    else
      await top.parseAsync(programs.some((one) => one.name === name) ? [name, ...rest, '--help'] : [name], {
        from: 'user',
      });
  });

for (const program of programs) {
  // All remaining arguments, including --help, are passed to the subcommand.
  top
    .command(program.name)
    .description(program.says)
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .argument('[arguments...]')
    .action((args: readonly string[]) => start(program, args));
}
explainUnknownCommands(top, 'moult');

await top.parseAsync();
