import type { Command } from 'commander';
import type { ExitCode } from '@moult/service';
import { resultOption } from './output-options.js';

/** Adds `open` and `diff` to a Commander command. */
export function reportCommands(program: Command, ended: (code: ExitCode) => void): void {
  // The commands' implementation is loaded on demand, to keep `--help` fast.
  const work = () => import('./open-report.js');
  program
    .command('open <report>')
    .description('convert a report to HTML, and open it in a browser')
    .option('--no-browser', 'only write the HTML file, and print its path')
    .addOption(resultOption)
    .action(async (path: string, flags: { browser: boolean }) => {
      const { openReport } = await work();
      await openReport(path, flags);
    });
  program
    .command('diff <a> <b>')
    .description(
      'compare two reports, such as those of a rehearsal and an upgrade; exit code 2 if they differ',
    )
    .option('--html <file>', 'also write the comparison as HTML')
    .addOption(resultOption)
    .action(async (a: string, b: string, flags: { html?: string }) => {
      const { compareReports } = await work();
      ended(await compareReports([a, b], flags));
    });
}
