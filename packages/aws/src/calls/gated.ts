import { wrapSend } from './around-send.js';
import type { Clients } from './clients.js';

interface Sender {
  send(command: object, ...rest: readonly unknown[]): unknown;
}

/**
 * Wraps clients so that every attempt of every call awaits `gate` right before it is sent. If the gate rejects, so does the call, and
 * nothing is sent. Use it to check a lease before all calls without missing one. Closing the original clients also closes these.
 */
export function gated(clients: Clients, gate: () => Promise<void>): Clients {
  const through = <Client extends object>(client: Client): Client => {
    const plain = client as unknown as Sender;
    const send: Sender['send'] = (command, ...rest) => {
      wrapSend(command, 'moult-gate', (next) => async (args) => {
        await gate();
        return next(args);
      });
      return plain.send(command, ...rest);
    };
    // The SDK's paginators require an instance of the client class.
    return Object.create(client, { send: { value: send } }) as Client;
  };
  const { ec2, ec2Reads, s3, ssm, iam, sts } = clients;
  return {
    ec2: through(ec2),
    ec2Reads: through(ec2Reads),
    s3: through(s3),
    ssm: through(ssm),
    iam: through(iam),
    sts: through(sts),
  };
}
