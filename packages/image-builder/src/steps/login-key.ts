import { newLoginKey, type LoginKey } from '@moult/aws/internal';

/** How often to generate an SSH key pair before giving up. One in 256 is invalid, so eight in a row have a probability of 1 in 2^64. */
const tries = 8;

/** The size of an Ed25519 public key in SSH format: two length fields, the type name and 32 bytes (RFC 8709). */
const wholeBytes = 4 + 'ssh-ed25519'.length + 4 + 32;

/**
 * Generates an SSH key pair. ssh2 1.17 drops a leading zero byte of an Ed25519 key, so one pair in 256 is invalid and rejected by EC2. Such
 * a pair is regenerated.
 */
export function loginKey(comment: string, draw: (comment: string) => LoginKey = newLoginKey): LoginKey {
  for (let tried = 0; tried < tries; tried += 1) {
    const pair = draw(comment);
    const [, blob = ''] = pair.publicKey.split(' ');
    if (Buffer.from(blob, 'base64').length === wholeBytes) return pair;
  }
  throw new Error(`could not generate a valid key pair in ${tries} attempts`);
}
