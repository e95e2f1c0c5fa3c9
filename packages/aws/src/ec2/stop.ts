import { StopInstancesCommand } from '@aws-sdk/client-ec2';
import { done } from '@moult/rolling-upgrade';
import type { Call, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { fenced } from '../calls/fence.js';
import { foreignOwner } from './cluster.js';
import { describeInstance } from './instance.js';
import type { Ec2Parts } from './machines.js';

/** Stops one of the cluster's instances with a clean shutdown, never by force. Done once it is stopping. */
export async function stop(parts: Ec2Parts, effect: EffectOf<'stop-instance'>, call: Call): Promise<Outcome> {
  const { ec2, ec2Reads, site, now } = parts;
  const seen = await describeInstance(ec2Reads, effect.instance);
  const refusal = foreignOwner(site, seen);
  if (refusal !== null) return refusal;
  // A stale state of "running" is harmless here, because stopping an instance that is already stopped changes nothing.
  if (seen.state !== 'running' && seen.state !== 'pending') return done();
  await ec2.send(fenced(new StopInstancesCommand({ InstanceIds: [seen.id] }), call, now));
  return done();
}
