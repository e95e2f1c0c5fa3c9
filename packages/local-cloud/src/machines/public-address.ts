import type { BridgeFacts } from './bridge-network.js';
import { addBlackhole } from './blackhole.js';
import { contains, overlap, parseBlock } from './cidr.js';
import { readUsedBlocks } from './conflicts.js';
import { addRule, removeRules } from './firewall.js';
import { HostCommandFailed, runHostCommand } from './host-command.js';
import { routeMetric, ruleComment } from './names.js';
import { HostConflict } from './port.js';

/**
 * Public addresses come from the unrouted benchmarking range (RFC 2544), because a real AWS address would reach a real host once the
 * instance is gone. They are reachable from this host and from the same VPC.
 */
const publicAddressRange = '198.18.0.0/15';

/**
 * The source address that an instance sees when a peer without a public address connects to its public one, as with a NAT gateway. It is
 * never assigned, because assigned addresses do not end in 255.
 */
const natAddress = '198.19.255.255';

/** Routes `publicIp` to `privateIp`. Throws {@link HostConflict} if it is outside the range or already in use. */
export async function addPublicAddress(
  cloudId: string,
  network: BridgeFacts,
  addresses: { readonly publicIp: string; readonly privateIp: string },
): Promise<void> {
  const { publicIp, privateIp } = addresses;
  await refuseTaken(cloudId, network.bridge, publicIp);
  // A blackhole route for the whole public range keeps traffic on the host after an instance is gone. The instance's own route takes
  // precedence until then.
  await addBlackhole(cloudId, publicAddressRange);
  await runHostCommand('ip', ['route', 'replace', `${publicIp}/32`, 'dev', network.bridge]);
  const comment = ruleComment(cloudId, network.vpcId);
  await removeRulesOf(comment, publicIp);
  const to = ['-d', `${publicIp}/32`, '-j', 'DNAT', '--to-destination', privateIp];
  await addRule({ table: 'nat', chain: 'OUTPUT', match: to, place: 'last' }, comment);
  await addRule(
    { table: 'nat', chain: 'PREROUTING', match: ['-i', network.bridge, ...to], place: 'last' },
    comment,
  );
  // Traffic to a peer's public address needs SNAT, so that replies return through the router. As on EC2 the peer sees the caller's public
  // address, never the router's, which security groups may trust as the operator. Callers without one share `natAddress`; that rule is
  // last, so that specific rules added later take precedence.
  const dials = ['-m', 'conntrack', '--ctorigdst', publicAddressRange, '-j', 'SNAT', '--to-source', publicIp];
  await addRule(
    { table: 'nat', chain: 'POSTROUTING', match: ['-s', `${privateIp}/32`, ...dials], place: 'first' },
    comment,
  );
  const dialled = ['-s', network.cidr, '-d', `${privateIp}/32`, '-m', 'conntrack', '--ctorigdst', publicIp];
  // Exclude the host's own packets from source NAT, although its address is in the VPC's CIDR block too.
  const notLocal = ['-m', 'addrtype', '!', '--src-type', 'LOCAL'];
  const unnamed = [...dialled, ...notLocal, '-j', 'SNAT', '--to-source', natAddress];
  await addRule({ table: 'nat', chain: 'POSTROUTING', match: unnamed, place: 'last' }, comment);
}

/** Removes a public address's route and rules, if they exist. */
export async function removePublicAddress(
  cloudId: string,
  network: BridgeFacts,
  publicIp: string,
): Promise<void> {
  const comment = ruleComment(cloudId, network.vpcId);
  await removeRulesOf(comment, publicIp);
  await runHostCommand('ip', ['route', 'del', `${publicIp}/32`, 'dev', network.bridge]).catch(
    (error: unknown) => {
      if (!(error instanceof HostCommandFailed && error.stderr.includes('No such process'))) throw error;
    },
  );
}

/** Removes the DNAT and SNAT rules of a public address. */
async function removeRulesOf(comment: string, publicIp: string): Promise<void> {
  await removeRules(comment, [`${publicIp}/32`]);
  await removeRules(comment, ['--ctorigdst', publicIp]);
  await removeRules(comment, ['--to-source', publicIp]);
}

async function refuseTaken(cloudId: string, bridge: string, publicIp: string): Promise<void> {
  const range = parseBlock(publicAddressRange);
  const wanted = parseBlock(publicIp);
  if (range === undefined || wanted === undefined || !contains(range, publicIp)) {
    throw new HostConflict(`${publicIp} is outside ${publicAddressRange}, where public addresses come from.`);
  }
  const used = await readUsedBlocks(routeMetric(cloudId));
  const other = used.find(
    ({ block, by, kind }) => overlap(wanted, block) && kind !== 'blackhole' && !by.includes(bridge),
  );
  if (other) throw new HostConflict(`${publicIp} is in ${other.by}, which this host already uses.`);
}
