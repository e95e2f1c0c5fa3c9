import { createConnection } from 'node:net';
import { pollUntil } from '../until.js';
import { runOverSsh, type LoginAddress } from './login.js';
import type { Place, RunningInstance } from './place.js';
import type { Target } from './target.js';

/** An open TCP connection to an sshd, used to test whether packets still pass. */
export interface SshProbe extends Disposable {
  /** The SSH banner, or '' if none arrived in time. A successful TCP connect alone would prove nothing. */
  readonly banner: string;
  /** Sends one message and returns whether a reply arrives in time. Later calls keep waiting for the same reply. */
  answers(): Promise<boolean>;
}

/** How long to wait before treating packets as dropped (ms). TCP retransmits a first lost packet after one second. */
const silenceMs = 2500;

/** Opens a probe connection to port 22 of a host. */
export async function probeSsh(host: string): Promise<SshProbe> {
  const socket = createConnection({ host, port: 22 });
  let seen = '';
  socket.on('data', (chunk: Buffer) => (seen += chunk.toString('latin1')));
  socket.on('error', () => undefined);
  await within(() => seen.includes('\n'));
  const banner = seen;
  let hasAsked = false;
  return {
    banner: banner.slice(0, 4),
    answers: async () => {
      // The client's half of the version exchange (RFC 4253, 4.2); the server then offers its algorithms.
      if (!hasAsked) socket.write('SSH-2.0-conformance\r\n');
      hasAsked = true;
      return within(() => seen.length > banner.length);
    },
    [Symbol.dispose]: () => socket.destroy(),
  };
}

/** The target and VPC fixture of the instance that sends a probe. */
export interface ProbeOrigin {
  readonly target: Target;
  readonly place: Place;
}

/** Connects from an instance to port 22 of an address. Returns `SSH-`, or '' if no banner arrives in time. */
export async function readSshBannerFrom(
  { target, place }: ProbeOrigin,
  machine: RunningInstance,
  address: string,
): Promise<string> {
  const ask = `timeout 2 bash -c 'exec 3<>/dev/tcp/${address}/22; head -c 4 <&3' 2>/dev/null; true`;
  return (await runOverSsh(target, place, loginOf(machine), ask)).trim();
}

/** Returns the address at which the test runner logs in to an instance. */
export function loginOf({ InstanceId, PublicIpAddress, PrivateIpAddress }: RunningInstance): LoginAddress {
  return { instanceId: InstanceId, host: PublicIpAddress ?? PrivateIpAddress };
}

async function within(happened: () => boolean): Promise<boolean> {
  const seen = (): Promise<true | undefined> => Promise.resolve(happened() || undefined);
  return (await pollUntil(seen, { everyMs: 20, withinMs: silenceMs })) ?? false;
}
