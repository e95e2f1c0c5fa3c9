import { create, type Created } from '../../provisioned/rollout/create.js';
import type { OpenProvisioned } from '../command.js';

/** Creates or repairs the cluster of a release. */
export function runProvisioned({ session }: OpenProvisioned): Promise<Created | undefined> {
  return create(session);
}
