import { randomUUID } from 'node:crypto';
import { Command, CommanderError, Option } from 'commander';
import type { MemberNumbers } from '../health/health.js';
import { check } from './check.js';
import type { Bad, Probe, WritingClient } from './probe.js';
import { readAddresses, readDuration } from './settings.js';
import { exits, type ProgramContext } from './program-context.js';
import { terminalLine } from './terminal-line.js';
import { watch } from './watch.js';

/** The options common to all probes, as Commander parses them. */
interface CommonOptions {
  readonly address: readonly string[];
  readonly timeout: string;
  readonly json?: boolean;
  readonly interval?: string;
  readonly writes?: boolean;
}

type ParsedOptions = CommonOptions & Readonly<Record<string, unknown>>;

/** Runs the command line and returns the exit code. Invalid input prints one sentence and returns 1. */
export async function runProgram<Client extends WritingClient, Reason, Numbers extends MemberNumbers>(
  probe: Probe<Client, Reason, Numbers>,
  args: readonly string[],
  around: ProgramContext,
): Promise<number> {
  let code: number = exits.usage;
  const program = new Command(probe.name)
    .description(probe.description)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => around.out.write(text),
      writeErr: (text) => around.err.write(text),
    });
  withOptions(
    probe,
    program
      .command('check')
      .description('check the cluster once; exit code 0 if it is healthy, else 2 with the reasons'),
  )
    .option('--json', 'print the result as one JSON document')
    .action(async (flags: ParsedOptions) => {
      code = await runCheck(probe, flags, around);
    });
  withOptions(
    probe,
    program
      .command('watch')
      .description('check the cluster repeatedly until Ctrl-C, and measure write downtime'),
  )
    .option('--json', 'print each check as a line of JSON')
    .option('--interval <duration>', 'time between two checks', '1s')
    .option('--no-writes', 'do not write a test key')
    .action(async (flags: ParsedOptions) => {
      code = await runWatch(probe, flags, around);
    });
  try {
    await program.parseAsync([...args], { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : exits.usage;
    if (around.stop.aborted) return exits.interrupted;
    throw error;
  }
  return code;
}

/** The properties of a probe that do not depend on its client type. */
type Skeleton = Pick<Probe<never, never, never>, 'name' | 'defaultPort' | 'options'>;

function withOptions({ defaultPort, options }: Skeleton, command: Command): Command {
  const own = `http://127.0.0.1:${String(defaultPort)}`;
  command
    .exitOverride()
    .addOption(
      new Option('--address <address>', 'host:port or URL of a member; give it once for each member')
        .default([own], own)
        .argParser(collect()),
    );
  for (const [flags, description] of options) command.option(flags, description);
  return command.option('--timeout <duration>', 'timeout of one request', '2s');
}

/** Collects repeated `--address` options. They replace the default instead of adding to it. */
function collect(): (text: string) => readonly string[] {
  const given: string[] = [];
  return (text) => {
    given.push(text);
    return given;
  };
}

async function runCheck<Client extends WritingClient, Reason, Numbers extends MemberNumbers>(
  probe: Probe<Client, Reason, Numbers>,
  flags: ParsedOptions,
  around: ProgramContext,
): Promise<number> {
  const asked = await connect(probe, flags);
  if ('kind' in asked) return refuse(probe, asked, around);
  return check(probe, asked.clients, asked, around);
}

async function runWatch<Client extends WritingClient, Reason, Numbers extends MemberNumbers>(
  probe: Probe<Client, Reason, Numbers>,
  flags: ParsedOptions,
  around: ProgramContext,
): Promise<number> {
  const intervalMs = readDuration('--interval', flags.interval ?? '');
  if (typeof intervalMs !== 'number') return refuse(probe, intervalMs, around);
  const asked = await connect(probe, flags);
  if ('kind' in asked) return refuse(probe, asked, around);
  const writeKey = flags.writes === false ? null : `moult/watch/${randomUUID()}`;
  return watch(probe, asked.clients, { ...asked, intervalMs, writeKey }, around);
}

/** Validates the command line and creates the clients, or returns the error in the arguments. */
async function connect<Client extends WritingClient, Reason, Numbers extends MemberNumbers>(
  probe: Probe<Client, Reason, Numbers>,
  flags: ParsedOptions,
): Promise<
  { readonly clients: readonly Client[]; readonly timeoutMs: number; readonly json: boolean } | Bad
> {
  const timeoutMs = readDuration('--timeout', flags.timeout);
  if (typeof timeoutMs !== 'number') return timeoutMs;
  const addresses = readAddresses(flags.address, probe.defaultPort);
  if ('kind' in addresses) return addresses;
  const given = Object.entries(flags).filter((one): one is [string, string] => typeof one[1] === 'string');
  const clients = await probe.connect({ addresses, timeoutMs, options: Object.fromEntries(given) });
  return 'kind' in clients ? clients : { clients, timeoutMs, json: flags.json === true };
}

function refuse({ name }: Skeleton, { because }: Bad, { err }: ProgramContext): number {
  err.write(`${name}: ${terminalLine(because)}\n`);
  return exits.usage;
}
