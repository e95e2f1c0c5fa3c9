import { createInterface } from 'node:readline/promises';
import { parseArgs } from 'node:util';
import { AutoScalingClient } from '@aws-sdk/client-auto-scaling';
import { EC2Client } from '@aws-sdk/client-ec2';
import { IAMClient } from '@aws-sdk/client-iam';
import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { errorMessage } from '../error-message.js';
import { removeLeftRuns } from './left-runs.js';
import { processLives } from '../process-lives.js';
import { here, isOver, runName, thisRun } from './run-name.js';

/**
 * Setup and cleanup for conformance runs on AWS. `--before` shows the cost, asks for confirmation (unless `--yes`) and removes the
 * resources of killed runs. `--after` removes this run's resources. Without either, it removes the resources of killed runs.
 */
const { values } = parseArgs({
  options: { before: { type: 'boolean' }, yes: { type: 'boolean' }, after: { type: 'boolean' } },
});

/**
 * The cost estimate for a sequential run, in US dollars for us-east-1, April 2026: https://aws.amazon.com/ec2/pricing/on-demand/ and
 * https://aws.amazon.com/vpc/pricing/. The hourly rate is for a `t3.small` with surplus CPU credits and a public address.
 */
const estimate = { hours: 2, instanceHours: 10, instance: 0.0208 + 2 * 0.05 + 0.005, storage: 0.1 };

const region = process.env['AWS_REGION'] ?? 'us-east-1';
const say = (line: string): void => void process.stderr.write(`${line}\n`);

async function askForConsent(account: string): Promise<boolean> {
  const { hours, instanceHours, instance, storage } = estimate;
  const dollars = Math.ceil(10 * (instanceHours * instance + storage)) / 10;
  say(`The conformance tests run in AWS account ${account}, region ${region}, in VPCs of their own.`);
  say('They launch a few dozen small instances, create volumes, snapshots and images, and remove them.');
  say(
    `Estimate: ${hours} hours and less than $${dollars.toFixed(2)} at the prices of us-east-1, April 2026; other regions cost up to twice as much.`,
  );
  if (values.yes === true) return true;
  if (!process.stdin.isTTY) {
    say('Cannot ask for confirmation without a terminal: add --yes.');
    return false;
  }
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await lines.question('Create all of this, and remove it at the end? [y/N] ');
  lines.close();
  return /^y(es)?$/i.test(answer.trim());
}

async function main(): Promise<number> {
  const { Account = '' } = await new STSClient({ region }).send(new GetCallerIdentityCommand({}));
  if (values.before === true && !(await askForConsent(Account))) {
    say('Nothing was created.');
    return 1;
  }
  const world = { now: Date.now(), here, lives: processLives };
  const removed = await removeLeftRuns(
    {
      ec2: new EC2Client({ region }),
      scaling: new AutoScalingClient({ region }),
      iam: new IAMClient({ region }),
    },
    (run) => (values.after === true ? runName(run) === runName(thisRun) : isOver(run, world)),
  );
  // With `--after`, do not report removals: EC2 still lists the tags of resources that the tests just deleted, so they would look like
  // leftovers.
  for (const name of values.after === true ? [] : removed)
    say(`removed the leftover resources of run ${name}`);
  return 0;
}

process.exitCode = await main().catch((cause: unknown) => {
  const errors = cause instanceof AggregateError ? [cause, ...(cause.errors as unknown[])] : [cause];
  for (const error of errors) say(errorMessage(error));
  return 1;
});
