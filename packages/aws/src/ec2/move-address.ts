import { AssignPrivateIpAddressesCommand } from '@aws-sdk/client-ec2';
import { done } from '@moult/rolling-upgrade';
import type { Call, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { fenced } from '../calls/fence.js';
import { foreignOwner } from './cluster.js';
import { describeInstance } from './instance.js';
import type { Ec2Parts } from './machines.js';

/**
 * Reassigns a service address to an instance's primary interface in a single call, which avoids "address in use" errors. The move is
 * asynchronous, and complete once the instance's metadata lists the address.
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_AssignPrivateIpAddresses.html
 */
export async function moveAddress(
  parts: Ec2Parts,
  effect: EffectOf<'move-address'>,
  call: Call,
): Promise<Outcome> {
  const { ec2, ec2Reads, site, now } = parts;
  const { address } = effect;
  // Move only this cluster's service addresses, because AllowReassignment would silently take an address from any other interface.
  if (!site.nodes.some((node) => node.serviceAddress === address)) {
    return {
      kind: 'refused',
      because: `${address} is not a service address of ${site.environment}/${site.cluster}.`,
    };
  }
  const instance = await describeInstance(ec2Reads, effect.instance);
  const refusal = foreignOwner(site, instance);
  if (refusal !== null) return refusal;
  const card = instance.interface;
  if (card === undefined) {
    return { kind: 'again', because: `${instance.id} (${instance.state}) shows no network interface.` };
  }
  if (card.addresses.includes(address)) return done();
  const command = new AssignPrivateIpAddressesCommand({
    NetworkInterfaceId: card.id,
    PrivateIpAddresses: [address],
    AllowReassignment: true,
  });
  await ec2.send(fenced(command, call, now));
  return done();
}
