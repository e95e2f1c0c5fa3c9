import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Environment } from '../network/variables.js';
import { ProcessStream } from './process-stream.js';
import type { SshTarget } from './session.js';
import { jumpCommand } from './user-ssh-route.js';

/** An explicit route to instances, which overrides the user's SSH configuration. */
export type Via =
  /** One or more comma-separated jump hosts, as in OpenSSH's `ProxyJump`. */
  | { readonly kind: 'bastion'; readonly jump: string }
  /** An EC2 Instance Connect Endpoint by its id. */
  | { readonly kind: 'endpoint'; readonly id: string };

/** `user@host:port`, where only the host is required. An IPv6 address is in brackets. */
const hop = /^([^\s@:,/-][^\s@:,/]*@)?(\[[\da-f:.]+\]|[^\s@:,/[\]-][^\s@:,/[\]]*)(:\d{1,5})?$/i;

/** Reads `ops@bastion.example.com:2222` or `eice-0123456789abcdef0`; null when it is neither. Pure. */
export function readVia(text: string): Via | null {
  if (/^eice-[0-9a-f]+$/.test(text)) return { kind: 'endpoint', id: text };
  return text.split(',').every((one) => hop.test(one)) ? { kind: 'bastion', jump: text } : null;
}

/** An EC2 Instance Connect Endpoint ends every connection after an hour (EC2 User Guide, "Quotas for EC2 Instance Connect Endpoint"). */
const endpointMs = 3_600_000;

/** The concurrent connections of an EC2 Instance Connect Endpoint. The quota is fixed, and a VPC has one endpoint (same source). */
export const endpointConnections = 20;

/** The settings for the programs that tunnel the connections. */
export interface ViaParts {
  readonly environment: Environment;
  readonly region: string;
  /** A key file to offer to the bastion, in addition to the default keys of `ssh`. */
  readonly identity?: string | undefined;
  /** `this-machine`: the bastion belongs to a local cloud, so the SSH configuration must not route its address elsewhere. */
  readonly cloud: 'aws' | 'this-machine';
}

/** The fields of an `SshTarget` that make it use only this route. */
export function viaTarget(
  via: Via,
  parts: ViaParts,
): Pick<SshTarget, 'directly' | 'lastsMs' | 'maxConnections' | 'through'> {
  if (via.kind === 'endpoint') {
    const carrier = (to: Host) => new ProcessStream(endpointCarrier(via.id, to, parts));
    return {
      through: (to) => Promise.resolve(carrier(to)),
      directly: 'never',
      lastsMs: endpointMs,
      maxConnections: endpointConnections,
    };
  }
  const { jump } = via;
  const carrier = (to: Host) => {
    const { command } = jumpCommand(jump, to, optionsFor(jump, parts));
    const explain = (said: string): string =>
      /host key|known host/i.test(said)
        ? `${said.replace(/\.$/, '')}; log in there once by hand: ssh ${jump}`
        : said;
    return new ProcessStream({ command, environment: parts.environment, name: `bastion ${jump}`, explain });
  };
  return { through: (to) => Promise.resolve(carrier(to)), directly: 'never' };
}

interface Host {
  readonly host: string;
  readonly port: number;
}

function endpointCarrier(id: string, { host, port }: Host, { environment, region }: ViaParts) {
  const endpoint = ['--instance-connect-endpoint-id', id, '--private-ip-address', host];
  const where = ['--remote-port', String(port), '--region', region];
  const words = ['ec2-instance-connect', 'open-tunnel', ...endpoint, ...where];
  return {
    command: ['aws', ...words],
    environment,
    name: `aws ec2-instance-connect open-tunnel (${id})`,
  } as const;
}

/** The default key files of `ssh` (ssh_config(5)), which it no longer tries once `-i` is given. */
const usual = ['id_rsa', 'id_ecdsa', 'id_ed25519'];

function optionsFor(jump: string, { identity, cloud }: ViaParts): readonly string[] {
  // Disables any jump host that the SSH configuration sets for the bastion itself. With several hops, `-J` already does that, and `ssh`
  // would reject a second jump option.
  const own = jump.includes(',') ? [] : ['-o', 'ProxyJump=none', '-o', 'ProxyCommand=none'];
  const files = usual.map((name) => join(homedir(), '.ssh', name)).filter((path) => existsSync(path));
  const keys = identity === undefined ? [] : [identity, ...files].flatMap((path) => ['-i', path]);
  return [...(cloud === 'this-machine' ? own : []), ...keys];
}
