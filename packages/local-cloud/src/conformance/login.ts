import { createHash } from 'node:crypto';
import {
  DescribeInstancesCommand,
  GetConsoleOutputCommand,
  type GetConsoleOutputCommandOutput,
} from '@aws-sdk/client-ec2';
import ssh2 from 'ssh2';
import type { Place } from './place.js';
import type { Target } from './target.js';
import { eventually } from './wait.js';

/** An SSH destination and the instance that is expected to answer there. */
export interface LoginAddress {
  readonly instanceId: string;
  /** Default: the instance's current public address, which changes at each start. */
  readonly host?: string;
  /** The SHA-256 fingerprints of the instance's host keys, in Base64. Default: those in its console output. */
  readonly fingerprints?: readonly string[];
}

/** A shell expression for the name of the instance's first network interface, such as eth0 or ens5. */
export const firstInterface = "$(ip -o -4 route show default | cut -d' ' -f5 | head -n 1)";

/** The SHA-256 fingerprints of host keys that the instance's own console shows. */
export async function readConsoleFingerprints(target: Target, instanceId: string): Promise<string[]> {
  return eventually(`host key fingerprints of ${instanceId}`, async () => {
    const { Output } = await readConsole(target, instanceId);
    const text = Buffer.from(Output ?? '', 'base64').toString('utf8');
    if (!text.includes('END SSH HOST KEY FINGERPRINTS')) return undefined;
    return [...text.matchAll(/SHA256:([A-Za-z0-9+/]{43})/g)].map((match) => match[1] ?? '');
  });
}

/** Fetches the latest console output. Non-Nitro types refuse `Latest` and return older buffered output instead. */
async function readConsole(target: Target, InstanceId: string): Promise<GetConsoleOutputCommandOutput> {
  try {
    return await target.ec2.send(new GetConsoleOutputCommand({ InstanceId, Latest: true }));
  } catch (cause) {
    if (!(cause instanceof Error && cause.name === 'UnsupportedOperation')) throw cause;
    return target.ec2.send(new GetConsoleOutputCommand({ InstanceId }));
  }
}

/** Runs a command over SSH as the image's login user. The host key must match one in the instance's console output. */
export async function runOverSsh(
  target: Target,
  place: Place,
  loginAddress: LoginAddress,
  command: string,
): Promise<string> {
  const known = loginAddress.fingerprints ?? (await readConsoleFingerprints(target, loginAddress.instanceId));
  return eventually(`ssh to ${loginAddress.instanceId}`, async () => {
    const host = loginAddress.host ?? (await findAddress(target, loginAddress.instanceId));
    return host === undefined ? undefined : attempt(place, host, { known, command });
  });
}

async function findAddress(target: Target, instanceId: string): Promise<string | undefined> {
  const answer = await target.ec2.send(new DescribeInstancesCommand({ InstanceIds: [instanceId] }));
  return answer.Reservations?.[0]?.Instances?.[0]?.PublicIpAddress;
}

function attempt(
  place: Place,
  host: string,
  { known, command }: { readonly known: readonly string[]; readonly command: string },
): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    const client = new ssh2.Client();
    let refusedKey = false;
    client
      .on('close', () => resolve(undefined))
      .on('ready', () => {
        client.exec(command, (error, channel) => {
          if (error !== undefined) {
            reject(error);
            return;
          }
          let output = '';
          channel.on('data', (chunk: Buffer) => (output += chunk.toString()));
          channel.stderr.on('data', (chunk: Buffer) => (output += chunk.toString()));
          channel.on('close', () => {
            client.end();
            resolve(output);
          });
        });
      })
      .on('error', (error: Error & { level?: string }) => {
        if (refusedKey || error.level === 'client-authentication') reject(error);
        else resolve(undefined);
      })
      .connect({
        host,
        username: 'admin',
        privateKey: place.privateKey,
        readyTimeout: 5000,
        // An instance that reboots does not close the connection, so keepalives must detect it.
        keepaliveInterval: 1000,
        keepaliveCountMax: 3,
        hostVerifier: (key: Buffer) => {
          const shown = createHash('sha256').update(key).digest('base64').replace(/=+$/, '');
          refusedKey = !known.includes(shown);
          return !refusedKey;
        },
      });
  });
}
