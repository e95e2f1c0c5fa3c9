import type { ClusterStatus, NextStep } from '@moult/operator/internal/api';
import type { CommandEnd, DrillOperator } from './ports.js';

/** Commands that change nothing. Advice to run one of them means: wait, and look again. */
const readOnlyCommands: readonly string[] = ['status', 'logs', 'journal', 'plan', 'connect'];

/** Whether an operator can follow a step without a decision of their own, and it changes the cluster. Pure. */
export function isAction(step: NextStep | null): step is NextStep {
  if (step === null || step.command === null) return false;
  // A cure on the node itself is advised as `ssh NODE -- COMMAND`.
  return step.command === 'ssh' ? step.args.includes('--') : !readOnlyCommands.includes(step.command);
}

/** The step after a command. Null if `status` should say. Pure. */
export function chooseNext(
  { step, exitCode, next }: CommandEnd,
  formatStep: DrillOperator['formatStep'],
): NextStep | null {
  if (exitCode !== 0) return next;
  // Moult leaves the decision to replace all data to the operator, and only advises listing the backups.
  return step.command === 'backup' && step.args.includes('list') ? formatStep('restore') : null;
}

/** Whether `status` says that every member is healthy, the data is available, and no operation or data repair is unfinished. Pure. */
export function reportsHealth(status: ClusterStatus): boolean {
  const { situation, nodes, unfinished = [], dataRepairs = [], data } = status;
  return (
    situation === 'created' &&
    unfinished.length === 0 &&
    dataRepairs.length === 0 &&
    nodes.length > 0 &&
    nodes.every(({ isHealthy }) => isHealthy) &&
    (data?.findings ?? []).every(({ severity }) => severity === 'warning')
  );
}

/** Says why `status` does not report health, and what it advises. Pure. */
export function describeTrouble(status: ClusterStatus): string {
  const { situation, nodes, unfinished = [], dataRepairs = [], data, next } = status;
  return [
    ...(situation === 'created' ? [] : [`the cluster is ${situation}`]),
    ...unfinished.map(({ message }) => message),
    ...nodes
      .filter(({ isHealthy }) => !isHealthy)
      .map(({ node, problems }) => `${node}: ${problems?.[0]?.message ?? 'unhealthy'}`),
    ...dataRepairs.map(({ node, state, because }) => `${node} owes a data repair (${state}): ${because}`),
    ...(data?.findings ?? []).map(({ message }) => message),
    `next: ${next?.text ?? 'none'}`,
  ].join('; ');
}

/** The options with which one of these lines advises a command. Null if none advises it. Pure. */
export function findAdvisedOptions(said: readonly string[], { text }: NextStep): readonly string[] | null {
  const rest = said.find((line) => line.includes(text))?.split(text)[1];
  if (rest === undefined) return null;
  return /^( --\S+( [^\s-]\S*)?)*/.exec(rest)?.[0].match(/\S+/g) ?? [];
}
