import { parseHostKey, type HostKey } from '../ssh/host-key.js';

const begin = '-----BEGIN SSH HOST KEY KEYS-----';
const end = '-----END SSH HOST KEY KEYS-----';

/**
 * Parses the SSH host keys that cloud-init prints to the console at first boot (cloudinit/config/cc_keys_to_console.py). An incomplete
 * block means that the console was read too early, and is ignored. The last block wins, because an instance with new keys prints a new one.
 */
export function hostKeysInConsole(text: string): readonly HostKey[] {
  const lines = text.split(/\r\n|\r|\n/).map(withoutLogPrefix);
  const last = lines.lastIndexOf(end);
  const first = lines.lastIndexOf(begin, last);
  if (last < 0 || first < 0) return [];
  return lines.slice(first + 1, last).flatMap((line) => parseHostKey(line) ?? []);
}

/** Removes the kernel log's timestamp, or syslog's priority, host and program name. */
function withoutLogPrefix(line: string): string {
  return line
    .replace(/^\s*\[\s*\d+\.\d+\]\s*/, '')
    .replace(/^<\d+>/, '')
    .replace(/^(?:[A-Z][a-z]{2} [ \d]\d [\d:]{8} )?(?:\S+ )?(?:ec2|cloud-init(?:\[\d+\])?): /, '')
    .trim();
}
