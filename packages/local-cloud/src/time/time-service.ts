import { createSocket } from 'node:dgram';
import { addRule } from '../machines/firewall.js';
import { ruleComment } from '../machines/names.js';
import type { BridgeService } from '../machines/network-host.js';
import { timeReply } from './reply.js';

/** The address of the Amazon Time Sync Service: https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/configure-ec2-ntp.html */
const timeAddress = '169.254.169.123';

/** Runs a VPC's NTP service on the bridge's address, serving this host's time. */
export function timeOnBridge(cloudId: string): BridgeService {
  return async ({ bridge, gateway, vpcId }) => {
    const socket = createSocket('udp4');
    await new Promise<void>((bound, failed) => {
      socket.once('error', failed).bind(0, gateway, bound);
    });
    socket.on('error', () => undefined).unref();
    socket.on('message', (question, { port, address }) => {
      const reply = timeReply(question, Date.now());
      // Ignore send errors, because the bridge and its client may be gone.
      if (reply !== undefined) socket.send(reply, port, address, () => undefined);
    });
    const comment = ruleComment(cloudId, vpcId);
    const to = String(socket.address().port);
    const on = ['-i', bridge, '-p', 'udp'];
    const match = [...on, '-d', `${timeAddress}/32`, '--dport', '123', '-j', 'REDIRECT', '--to-ports', to];
    await addRule({ table: 'nat', chain: 'PREROUTING', match, place: 'first' }, comment);
    const arriving = [...on, '-d', gateway, '--dport', to, '-j', 'ACCEPT'];
    await addRule({ table: 'filter', chain: 'INPUT', match: arriving, place: 'first' }, comment);
    return {
      [Symbol.asyncDispose]: () => new Promise<void>((closed) => socket.close(closed)),
    };
  };
}
