import type { ClusterSession } from '@moult/operator/internal';
import type { DerivedDefinition, ThrowawayAccess } from './derived-cluster.js';

/** The instructions for a runner in another process, which it receives as JSON. Its AWS credentials are in its environment. */
export interface RunnerOrder {
  readonly target: Omit<DerivedDefinition, 'contents'>;
  /** The files of the definition, in Base64, by their digest. */
  readonly files: readonly (readonly [string, string])[];
  readonly session: Pick<ThrowawayAccess, 'account' | 'checks' | 'config' | 'lifetime' | 'stateBucket'>;
  /** The working folder, which the commands of hooks are relative to. */
  readonly folder: string;
}

/** Builds the instructions with which another process applies a definition exactly as this session would. */
export function encodeOrder(
  { contents, ...target }: DerivedDefinition,
  { account = '', checks, config, lifetime, stateBucket }: ClusterSession,
): RunnerOrder {
  return {
    target,
    files: [...contents].map(([digest, bytes]) => [digest, bytes.toString('base64')]),
    session: { account, checks, config, lifetime, stateBucket },
    folder: process.cwd(),
  };
}

/** Rebuilds the definition from the instructions. Pure. */
export function decodeTarget({ target, files }: RunnerOrder): DerivedDefinition {
  return {
    ...target,
    contents: new Map(files.map(([digest, text]) => [digest, Buffer.from(text, 'base64')])),
  };
}
