import type { ConnectRequest } from './with-tunnel.js';
import type { Command } from '../command.js';

/** The command `connect`. */
export const connectCommand: Command<ConnectRequest, number> = {
  name: 'connect',
  group: 'Inspect',
  summary: 'open a tunnel to the members',
  says: {
    default: "open a tunnel to the members, and run a command or print the client's environment variables",
  },
  example: { default: '-- bash' },
  clusters: ['provisioned', 'adopted'],
  operands: {
    key: 'command',
    are: '[command...]',
    says: 'command to run while the tunnel is open, after --',
  },
  options: [{ flags: '--ui', says: "open the service's web UI in a browser" }],
  interrupts: 'unsaid',
  admission: 'read',
  load: () => import('./run.js'),
};
