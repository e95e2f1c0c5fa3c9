import { defaultRehearsal, quorumScenarios } from '@moult/rehearsal';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { CampaignRun } from './outcome.js';
import { runRehearsal } from './run-rehearsal.js';
import { type CampaignRow, formatCampaign } from './table.js';

interface Flags {
  readonly service: string;
  readonly only: readonly string[];
  readonly latency: readonly string[];
  readonly seed: number;
  readonly runs: number;
}

/** Parses a positive integer argument. */
function counted(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a number of at least 1.');
}

const names = quorumScenarios.map(({ name }) => name);
const profiles = ['fast', 'ec2'];

const flags: Flags = new Command('campaign')
  .description('rehearses every scenario in both latency profiles, and prints a table of the results')
  .option('--service <name>', 'service of the cluster', defaultRehearsal)
  .addOption(new Option('--only <names...>', 'only these scenarios').choices(names).default(names, 'all'))
  .addOption(
    new Option('--latency <profiles...>', 'only these latency profiles')
      .choices(profiles)
      .default(profiles, 'both'),
  )
  .option('--seed <number>', 'seed of the first run of each scenario; the next runs add 1', counted, 1)
  .option('--runs <number>', 'number of runs of each scenario', counted, 3)
  .parse()
  .opts();

const results: CampaignRow[] = [];
let red = 0;
for (const profile of flags.latency) {
  for (const scenario of flags.only) {
    const runs: CampaignRun[] = [];
    for (let seed = flags.seed; seed < flags.seed + flags.runs; seed += 1) {
      const run = await runRehearsal({ service: flags.service, scenario, latency: profile, seed });
      if (run.verdict !== 'passed') red += 1;
      process.stderr.write(
        `${[`${scenario} ${profile} ${String(seed)}: ${run.verdict}`, ...run.causes].join('\n  ')}\n`,
      );
      runs.push(run);
    }
    results.push({ service: flags.service, scenario, profile, seed: flags.seed, runs });
  }
}
process.stdout.write(`${formatCampaign(results)}\n`);
process.stderr.write(red === 0 ? 'all passed\n' : `${String(red)} did not pass\n`);
process.exitCode = red === 0 ? 0 : 1;
