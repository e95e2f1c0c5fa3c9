import { randomUUID } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';

/** EC2's limit for user data, before base64 (bytes). */
const limitBytes = 16 * 1024;

/**
 * A cloud-init boothook that prints the new SSH host keys on the console as soon as they exist. By default cloud-init prints them only
 * after `multi-user.target` and the user data, which an instance without a quorum or a data volume may never finish. Supplying a host key
 * instead would put a secret into user data.
 */
const printHostKeys = `#cloud-boothook
#!/bin/sh
stamp=/run/moult-trial-boot
[ ! -e $stamp ] || exit 0
: >$stamp
(
  tries=0
  until [ -n "$(find /etc/ssh -name 'ssh_host_*_key.pub' -newer $stamp)" ] || [ $tries -ge 120 ]; do
    tries=$((tries + 1))
    sleep 1
  done
  sleep 2
  printf '\\n%s\\n%s\\n%s\\n' '-----BEGIN SSH HOST KEY KEYS-----' "$(cat /etc/ssh/ssh_host_*_key.pub)" '-----END SSH HOST KEY KEYS-----' >/dev/console
) </dev/null >/dev/null 2>&1 &
`;

/**
 * A node's user data with a boothook that prints the host keys early. Both values are base64. User data that is not for cloud-init,
 * or that would become too large, is returned unchanged.
 * https://cloudinit.readthedocs.io/en/latest/explanation/format.html
 */
export function trialUserData(original: string | undefined): string | undefined {
  const bytes = Buffer.from(original ?? '', 'base64');
  const plain = bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes) : bytes;
  const start = plain.subarray(0, 64).toString().trimStart();
  const isArchive = /^(content-type|mime-version):/i.test(start);
  if (start !== '' && !start.startsWith('#') && !isArchive) return original;
  const parts = [part('text/cloud-boothook', Buffer.from(printHostKeys))];
  // The original user data is added as text/plain, whose real type cloud-init detects from the first line. A MIME archive is nested
  // unchanged, which cloud-init supports.
  if (start !== '') parts.push(isArchive ? plain.toString('latin1') : part('text/plain', plain));
  const boundary = randomUUID();
  const archive = [
    `Content-Type: multipart/mixed; boundary="${boundary}"\nMIME-Version: 1.0\n`,
    ...parts.map((one) => `--${boundary}\n${one}`),
    `--${boundary}--\n`,
  ].join('\n');
  const compressed = gzipSync(Buffer.from(archive, 'latin1'));
  return compressed.length > limitBytes ? original : compressed.toString('base64');
}

function part(type: string, content: Buffer): string {
  const lines = content.toString('base64').replaceAll(/.{76}/g, '$&\n');
  return `Content-Type: ${type}\nContent-Transfer-Encoding: base64\n\n${lines.trimEnd()}`;
}
