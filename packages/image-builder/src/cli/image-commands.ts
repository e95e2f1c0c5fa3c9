import { EC2Client } from '@aws-sdk/client-ec2';
import {
  selectedCredentials,
  credentialsNotice,
  environmentSettings,
  variable,
  withAllPages,
} from '@moult/aws/internal';
import { Option, type Command } from 'commander';
import { BuildRefused } from '../build-refused.js';
import { changeStatus, listImages } from '../catalogue/images.js';
import { prune, type ReadStandings } from '../catalogue/prune.js';
import type { ProvidedModules } from '../definition/load.js';
import { terminalLine } from '../machine/terminal-line.js';
import { buildDockerImage } from '../docker/build-docker-image.js';
import { buildFolder, loadFolderDefinition } from './build-folder.js';
import { prepareDirectories, type BuildFlags } from './options.js';
import { watchFor } from './watch-for.js';
import type { Terminal } from './terminal.js';

/** The dependencies that the host program provides to the image commands. */
export interface ImageCommandContext extends Terminal {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Aborting it stops a build and removes the build's resources. */
  readonly signal: AbortSignal;
  /** Default: a client that the AWS environment configures. */
  readonly ec2?: () => EC2Client;
  /** Modules that an `image.ts` may import without installing them. */
  readonly modules?: ProvidedModules;
  /** Tells `prune` which images defined clusters need. Without it, `prune` keeps their images. */
  readonly readStandings?: ReadStandings;
}

/**
 * Adds `build`, `list`, `promote`, `revoke`, `prune` and `docker` to a commander command. The actions reject with `BuildRefused`, whose
 * message is meant for the operator, or with an EC2 error. They neither print errors nor exit.
 */
export function imageCommands(program: Command, context: ImageCommandContext): Command {
  const ec2 = context.ec2 ?? (() => clientFor(context));
  buildCommands(program, context, ec2);
  addCatalogueCommands(program, context, ec2);
  return program;
}

function clientFor({ environment, screen }: ImageCommandContext): EC2Client {
  const notice = credentialsNotice(selectedCredentials(environment));
  if (notice !== null && variable(environment, 'AWS_ENDPOINT_URL') === undefined)
    screen.write(`${terminalLine(notice)}\n`);
  return withAllPages(new EC2Client({ ...environmentSettings(environment), maxAttempts: 5 }));
}

/** Every command of Moult that changes something accepts `--yes`, so that a script can always pass it. */
const unusedYes = ['--yes', 'no effect: this command asks for no confirmation'] as const;

const serviceVersion = 'put this version of the service into the image, from its publisher';

function buildCommands(program: Command, context: ImageCommandContext, ec2: () => EC2Client): void {
  const { answer, environment, signal } = context;
  program
    .command('build <folder>')
    .description('build and test the image that image.ts in this folder defines')
    .option('--test', 'remove the image after its test')
    .option('--force', 'build the image even if it has not changed')
    .option('--keep-on-failure', 'keep the instances and other resources of a failed build')
    .option('--set <name=value...>', 'set parameters of the definition')
    .option('--service-version <version>', serviceVersion)
    .addOption(
      new Option('--source <kind>', 'take sources of this kind only').choices([
        'url',
        'debian',
        'conda',
        'maven',
      ]),
    )
    .option('--subnet <id>', 'public subnet to build in; default: one of the default VPC')
    .option('--admit <cidr>', 'address that may open SSH connections to the build machine')
    .option('--verbose', 'show the output of scripts')
    .option(...unusedYes)
    .option('--json', 'print the progress as lines of JSON')
    .action(async (folder: string, flags: BuildFlags) => {
      answer(await reportInterrupt(signal, () => buildFolder(folder, flags, { ...context, ec2: ec2() })));
    });
  program
    .command('docker <folder> <base> <tag>')
    .description('build a definition as a container image for tests, from a container image of its base')
    .option('--service-version <version>', serviceVersion)
    .addOption(
      new Option('--source <kind>', 'take sources of this kind only').choices([
        'url',
        'debian',
        'conda',
        'maven',
      ]),
    )
    .option('--verbose', 'show the output of scripts')
    .option(...unusedYes)
    .action(async (folder: string, base: string, tag: string, flags: BuildFlags) => {
      const watch = watchFor(context, flags);
      const loaded = await loadFolderDefinition(folder, flags, context.modules);
      const settings = {
        watch,
        signal,
        environment,
        sourceKind: flags.source,
        ...prepareDirectories(environment),
      };
      answer(await reportInterrupt(signal, () => buildDockerImage(loaded, { base, tag }, settings)));
    });
}

/** Replaces any error that follows an interrupt with one "interrupted" error. Cleanup has finished by then. */
async function reportInterrupt<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    if (!signal.aborted) throw cause;
    throw new BuildRefused(
      'interrupted',
      'The build was interrupted, and its resources were removed where possible.',
      {
        cause,
      },
    );
  }
}

function addCatalogueCommands(program: Command, context: ImageCommandContext, ec2: () => EC2Client): void {
  const { answer, readStandings } = context;
  program
    .command('list [name]')
    .description('list the images, newest first')
    .action(async (name?: string) => answer(await listImages(ec2(), { name })));
  program
    .command('promote <image-id>')
    .description('promote a tested image (status: released)')
    .option(...unusedYes)
    .action(async (id: string) => answer(await changeStatus(ec2(), id, 'released')));
  program
    .command('revoke <image-id>')
    .description('mark an image as revoked, so that no command uses it')
    .option(...unusedYes)
    .action(async (id: string) => answer(await changeStatus(ec2(), id, 'revoked')));
  program
    .command('prune')
    .description('remove images that no cluster, rollback or backup needs, and leftover snapshots')
    .option('--keep <n>', 'number of unused images to keep of each cluster, or of each name and version', '3')
    .option('--dry-run', 'only list them')
    .option(...unusedYes)
    .action(async ({ keep, dryRun }: { keep: string; dryRun?: true }) => {
      const count = Number(keep);
      if (!Number.isInteger(count) || count < 1) {
        throw new BuildRefused('catalogue', `--keep ${keep}: it must be a whole number of at least 1.`);
      }
      answer(await prune(ec2(), { keep: count, dryRun: dryRun === true, readStandings }));
    });
}
