import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { errorMessage, secondsText } from '@moult/rolling-upgrade/internal';
import {
  defaultRehearsal,
  loadRehearsal,
  openCloud,
  type RehearsalCloud,
  rehearsalNames,
  workspace,
} from '@moult/rehearsal';
import { Command, Option } from 'commander';
import { imageProvider } from './image-provider.js';
import { compareWithKilledLeader, pauseTable } from './killed-leader.js';
import { measure } from './measure.js';
import { replaceRootVolumes } from './replace-root-volumes.js';
import { type Measurement, type ProcedureName, procedures, table } from './rows.js';
import { timeCommands } from './time-commands.js';
import { timeRehearsals } from './time-rehearsal.js';
import { timeSizes } from './time-sizes.js';
import { formatTimings, type Timing } from './timing-table.js';

const flags: {
  readonly latency: 'fast' | 'ec2';
  readonly rolls: string;
  readonly seed: string;
  readonly only?: string;
  readonly profile?: 'commands' | 'rehearsal' | 'sizes';
  readonly against?: string;
  readonly killedLeader?: string;
} = new Command('benchmark')
  .description(
    'measure how long a node is not a voter while its instance or root volume is replaced, compared with Terraform alone',
  )
  .addOption(
    new Option('--latency <profile>', 'delays of the local cloud').choices(['fast', 'ec2']).default('fast'),
  )
  .option('--only <names>', `procedures to measure, separated by commas: ${procedures.join(', ')}`)
  .option('--rolls <count>', 'number of upgrades per procedure; the procedures take turns', '1')
  .option('--seed <number>', 'seed of the local cloud', '1')
  .addOption(
    new Option(
      '--killed-leader <service>',
      'instead, compare the write pause of an upgrade with the pause after the leader is killed',
    )
      .choices(rehearsalNames)
      .conflicts(['only', 'rolls']),
  )
  .addOption(
    new Option(
      '--profile <work>',
      'instead, split the time of this work into Terraform, moto, Moult, machines and waiting',
    )
      .choices(['commands', 'rehearsal', 'sizes'])
      .conflicts(['only', 'killedLeader', 'latency', 'seed']),
  )
  .addOption(
    new Option(
      '--against <folder>',
      'take turns with another checkout; without --profile, in a rehearsal',
    ).conflicts(['only', 'killedLeader', 'latency', 'seed']),
  )
  .parse()
  .opts();

const say = (line: string): void => {
  process.stderr.write(`${line}\n`);
};
const { latency } = flags;
const folder = await mkdtemp(join(tmpdir(), 'moult-benchmark-'));
const request = { cloud: 'local', region: 'us-east-1' } as const;
try {
  if (flags.against === undefined && flags.profile === undefined) await measureInCloud();
  else await profileCheckouts();
} finally {
  await rm(folder, { recursive: true, force: true });
}

async function profileCheckouts(): Promise<void> {
  const checkouts = flags.against === undefined ? [workspace] : [resolve(flags.against), workspace];
  const rolls = Number(flags.rolls);
  const time = flags.profile === 'commands' ? timeCommands : timeRehearsals;
  const timings: Timing[] = [];
  for await (const timing of flags.profile === 'sizes' ? timeSizes(rolls) : time(checkouts, rolls)) {
    say(`${timing.variant}: ${timing.work}: ${secondsText(timing.wallMs)}`);
    timings.push(timing);
  }
  process.stdout.write(`${formatTimings(timings).join('\n')}\n`);
}

async function measureInCloud(): Promise<void> {
  const seed = Number(flags.seed);
  await using place = await openCloud({ ...request, latency, seed, say });
  const { killedLeader: name } = flags;
  if (name === undefined) await compareProcedures(place);
  else {
    const pauses = await compareWithKilledLeader({
      place,
      service: await loadRehearsal(name),
      region: request.region,
      seed,
      folder,
      say,
    });
    process.stdout.write(`${pauseTable(name, pauses).join('\n')}\n`);
  }
}

async function compareProcedures(place: RehearsalCloud): Promise<void> {
  const service = await loadRehearsal(defaultRehearsal);
  const provide = await imageProvider(place);
  await provide(await service.definition(service.from.image.version));
  const to = await provide(await service.definition(service.to.image.version));
  const parts = { place, service, latency, say };
  const measureOne = (procedure: ProcedureName, roll: string): Promise<Measurement> =>
    procedure === 'replace-root-volume'
      ? replaceRootVolumes({ ...parts, name: `kv-${roll}` })
      : measure(procedure, {
          ...parts,
          region: request.region,
          image: to.imageId,
          folder: join(folder, `${procedure}-${roll}`),
        });
  const measured: Measurement[] = [];
  for (let roll = 0; roll < Number(flags.rolls); roll += 1) {
    for (const procedure of procedures.filter((one) => flags.only?.split(',').includes(one) !== false)) {
      try {
        const one = await measureOne(procedure, String(roll));
        say(`${procedure}: ${JSON.stringify(one)}`);
        measured.push(one);
      } catch (error) {
        // Continue, so that the other measurements, which took up to an hour, are still printed.
        say(`${procedure} is not measured: ${errorMessage(error)}`);
        process.exitCode = 1;
      }
    }
  }
  process.stdout.write(`${table(measured).join('\n')}\n`);
}
