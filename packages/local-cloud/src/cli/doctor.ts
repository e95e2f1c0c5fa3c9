import type { Command } from 'commander';
import type { Finding } from '../doctor/finding.js';
import { examine } from '../doctor/findings.js';
import { gatherHostFacts } from '../doctor/gather.js';
import { findUnsupportedHost } from '../host-support.js';
import { columns } from './machine-table.js';
import type { Terminal } from './program.js';

/** Adds the `doctor` command, which exits with 0 if a cloud can run on this host and with 1 if a requirement is missing. */
export function addDoctor(
  program: Command,
  terminal: Terminal,
  guarded: (act: () => Promise<void>) => Promise<void>,
): void {
  program
    .command('doctor')
    .description('Check whether this machine can run a cloud, and print the commands that correct it.')
    .option('--json', 'print the findings as JSON', false)
    .action((options: { readonly json: boolean }) =>
      guarded(async () => {
        // On an unsupported host, the other findings would suggest installations that cannot help.
        const unsupported = await findUnsupportedHost();
        const findings = unsupported ? [unsupported] : examine(await gatherHostFacts(process.env));
        const runs = findings.every(({ verdict }) => verdict !== 'missing');
        if (options.json) terminal.stdout(`${JSON.stringify({ runs, findings })}\n`);
        else terminal.stdout(findingsText(findings));
        terminal.exit(runs ? 0 : 1);
      }),
    );
}

const signs = { works: 'ok', partly: 'partly', missing: 'MISSING' } as const;

/** Formats one line per finding, followed by the command that fixes it. */
export function findingsText(findings: readonly Finding[]): string {
  return columns(
    findings.flatMap(({ check, verdict, says, type }) => [
      [signs[verdict], check, says],
      ...(type === undefined ? [] : [['', '', `fix: ${type}`]]),
    ]),
  );
}
