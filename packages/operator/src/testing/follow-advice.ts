import type { CommandEnd, SimulatedOperator } from './simulated-operator.js';

/** Enough for a refusal, an abort with its repair, two unfinished operations, and `status` between them. */
const maxCommands = 14;

/** How long (ms) an operator who is told to wait does so. */
const waitMs = 20_000;

/** An operator who runs commands on a simulated cluster. */
export interface Follower extends Pick<SimulatedOperator, 'run' | 'scenario'> {
  /** Takes any decision, and returns false if no command can follow. Omit if the operator only stops the instances that hang. */
  decide?(): boolean;
}

/** Whether a command line changes nothing. */
export function onlyReads(line: string): boolean {
  return /^(status|plan|logs|backup list)/.test(line);
}

/** Whether a command's output leaves a decision to the operator. */
export function asksForDecision({ said }: CommandEnd): boolean {
  return /\bDecide /.test(said);
}

/**
 * Runs a command, and then only what is advised, or `status` if nothing is, until `status` advises nothing. If the advice only reads, the
 * operator takes the decision that is asked for, or else waits. Returns a line per command.
 */
export async function followAdvice(
  operator: Follower,
  first: string,
  onEnd: (end: CommandEnd, line: string) => void = () => undefined,
): Promise<readonly string[]> {
  const log: string[] = [];
  for (let line = first; log.length < maxCommands;) {
    const end = await operator.run(line);
    const { exitCode, next, said } = end;
    log.push(`${line}: ${String(exitCode)}`);
    onEnd(end, line);
    if (line === 'status' && next === null) return log;
    if (log.length === maxCommands) log.push(said.slice(-600));
    if (asksForDecision(end) && !takeDecision(operator, said)) return log;
    // After an abandoned restore, the operator chooses one of the listed backups.
    line = next ?? (line === 'backup list' ? 'restore' : 'status');
    if (!line.startsWith('logs ')) continue;
    operator.scenario.world.time.pass(waitMs);
    line = 'status';
  }
  throw new Error(`the advice does not end:\n${log.join('\n')}`);
}

/** By default, stops the instances that hang, if the decision names them. Returns whether a command can follow. */
function takeDecision(operator: Follower, said: string): boolean {
  if (operator.decide !== undefined) return operator.decide();
  const { world } = operator.scenario;
  const named = [...said.matchAll(/\bDecide .+/g)].flatMap(([line]) => line.split(/[,.]? /));
  for (const { id, lost } of world.cloud.machines.values())
    if (lost && named.includes(id)) world.cloud.stop({ kind: 'stop-instance', instance: id });
  return true;
}
