import { printOutputs } from './outputs.js';
import type { Outputs } from '../../provisioned/rollout/outputs.js';
import type { OpenProvisioned } from '../command.js';

/** Reads the values that applications and other stacks need. */
export function runProvisioned({ session }: OpenProvisioned): Promise<Outputs> {
  return printOutputs(session);
}
