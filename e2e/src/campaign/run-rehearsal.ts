import { join } from 'node:path';
import { builtInServices } from '@moult/cli/internal';
import {
  defaultRehearsal,
  outcomeSchema,
  rehearsalNames,
  sourcesEnvironment,
  withReleasedImages,
  workspace,
} from '@moult/rehearsal';
import { execa } from 'execa';
import { type CampaignRun, runOf, withoutReport } from './outcome.js';

/** Timeout of one rehearsal (ms). The first one also builds the images, and five nodes with EC2's delays take a quarter of an hour. */
export const rehearsalDeadlineMs = 3_600_000;

/** The rehearsals that have the name of a built-in service. Consul's is left out, because `rehearse.int.test.ts` runs it. */
export const defaultRehearsals: readonly string[] = builtInServices
  .map(({ name }) => name)
  .filter((name) => name !== defaultRehearsal && rehearsalNames.includes(name));

/** Runs `npm run rehearse` with these flags in a new process, so that it has its own memory and no state from earlier runs. */
export async function runRehearsal(flags: {
  readonly service: string;
  readonly scenario: string;
  readonly latency: string;
  readonly seed: number;
}): Promise<CampaignRun> {
  const main = join(workspace, 'packages/rehearsal/src/rehearse/main.ts');
  // Use the images of the ready-made releases, so that repeated rehearsals are comparable and do not depend on an extra download.
  const service = withReleasedImages(flags.service);
  const given = Object.entries({ ...flags, service });
  const options = given.flatMap(([name, value]) => [`--${name}`, String(value)]);
  const node = ['--conditions=@moult/source', '--import', 'tsx', main, ...options, '--json', '--quiet'];
  const { stdout, stderr } = await execa('node', node, {
    cwd: workspace,
    env: sourcesEnvironment(process.env),
    extendEnv: false,
    reject: false,
    timeout: rehearsalDeadlineMs,
  });
  try {
    return runOf(outcomeSchema.parse(JSON.parse(stdout)));
  } catch {
    // The output is not a valid result, so the rehearsal was killed or could not start.
    return withoutReport(stderr.trim().split('\n').slice(-6).join(' '));
  }
}
