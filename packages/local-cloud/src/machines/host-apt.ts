import type { GuestFile } from '../guest/guest-files.js';
import { runHostCommand } from './host-command.js';

/** Matches the proxy settings in the host's apt configuration. */
const proxyKeys = /^Acquire::https?::Proxy(::\S+)? "(?<url>[^"]*)";$/i;

/** A proxy on the host's loopback cannot be reached from a machine. */
const loopback = /^https?:\/\/(localhost|127\.|\[::1\])/i;

/**
 * Returns an apt configuration file with the host's proxy settings, if it has any. Instances reach the network through the host, so they
 * need the same proxy. It is read whenever a container is created.
 */
export async function readHostAptFiles(): Promise<GuestFile[]> {
  const dump = await runHostCommand('apt-config', ['dump']).catch(() => '');
  const content = proxyLines(dump).join('\n');
  return content === ''
    ? []
    : [{ path: '/etc/apt/apt.conf.d/90local-cloud-host', content: `${content}\n`, mode: 0o644 }];
}

/** Extracts the proxy settings from `apt-config dump` output, except those that an instance could not reach. */
export function proxyLines(dump: string): string[] {
  return dump.split('\n').filter((line) => {
    const url = proxyKeys.exec(line)?.groups?.['url'];
    return url !== undefined && url !== '' && !loopback.test(url);
  });
}
