import { create, type Created } from '../../provisioned/rollout/create.js';
import type { OpenProvisioned } from '../command.js';
import { type WithStepTexts, withStepTexts } from '../../messages/command-hints.js';

/** Creates or repairs the cluster of a release. */
export async function runProvisioned({
  session,
}: OpenProvisioned): Promise<WithStepTexts<Created> | undefined> {
  const created = await create(session);
  return created && withStepTexts(created);
}
