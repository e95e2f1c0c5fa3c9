import { z } from 'zod';
import { runInNamespace } from './namespace.js';
import { runQuickCommand } from './quick-command.js';

/** A running container's process id and MAC address on its bridge. */
export interface Port {
  readonly pid: number;
  readonly mac: string;
}

const linksSchema = z.array(
  z.object({
    ifindex: z.number(),
    ifname: z.string(),
    address: z.string(),
    link_index: z.number().optional(),
  }),
);

/**
 * Pins a container's MAC address to its bridge port and disables learning and flooding on that port. This is done on the host, so a guest
 * that spoofs another instance's MAC address or ARP replies receives none of its packets.
 */
export async function pinPort(pid: number, bridge: string): Promise<Port> {
  const [within, without] = await Promise.all([
    runInNamespace(pid, ['ip', '-json', 'link', 'show', 'dev', 'eth0']),
    runQuickCommand('ip', ['-json', 'link', 'show', 'master', bridge]),
  ]);
  const [inside] = linksSchema.parse(JSON.parse(within));
  const ports = linksSchema.parse(JSON.parse(without || '[]'));
  const outside = ports.find((port) => port.ifindex === inside?.link_index);
  if (inside === undefined || outside === undefined)
    throw new Error(`No port of ${bridge} leads to process ${pid}.`);
  const { ifname } = outside;
  const quiet = ['learning', 'off', 'flood', 'off', 'mcast_flood', 'off'];
  await Promise.all([
    runQuickCommand('ip', ['link', 'set', ifname, 'type', 'bridge_slave', ...quiet]),
    runQuickCommand('bridge', ['fdb', 'replace', inside.address, 'dev', ifname, 'master', 'static']),
    runInNamespace(pid, ['ip', 'link', 'set', 'eth0', 'arp', 'off']),
  ]);
  return { pid, mac: inside.address };
}
