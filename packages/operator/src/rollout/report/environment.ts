import { cpus, release, totalmem, type } from 'node:os';
import type { Environment } from '@moult/report/internal';

/** The environment of a run on a real cluster, which has no simulated faults. */
export function runEnvironment(
  known: Pick<Environment, 'cloud' | 'command' | 'name' | 'region' | 'tools'>,
): Environment {
  return {
    kind: 'upgrade',
    profile: null,
    seed: null,
    scenario: null,
    machine: machineDescription(),
    ...known,
  };
}

/** Briefly describes the machine that executes the run. */
export function machineDescription(): string {
  return `${type()} ${release()}, ${String(cpus().length)} processors, ${String(Math.round(totalmem() / 2 ** 30))} GiB`;
}
