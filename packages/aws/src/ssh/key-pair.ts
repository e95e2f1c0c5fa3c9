import ssh2 from 'ssh2';

/** A temporary SSH key pair. */
export interface LoginKey {
  /** The private key in OpenSSH format. It is unencrypted, and kept in memory only. */
  readonly privateKey: string;
  /** One `authorized_keys` line. */
  readonly publicKey: string;
}

/** The size of an Ed25519 public key in SSH's wire format: a length and 11 bytes of name, then a length and 32 bytes of key. */
const publicBlobBytes = 51;

/** The attempt limit. About one in 256 pairs from ssh2 is a byte short, so a second attempt nearly always suffices. */
const draws = 20;

/** Generates an Ed25519 key pair in memory. */
export function newLoginKey(comment: string, draw: typeof drawPair = drawPair): LoginKey {
  for (let count = 0; count < draws; count += 1) {
    const { private: privateKey, public: publicKey } = draw(comment);
    // Accept the key pair only if its public key has the full length. ssh2 drops a leading zero byte, and both EC2 and OpenSSH reject such
    // a key.
    if (Buffer.from(publicKey.split(' ')[1] ?? '', 'base64').length === publicBlobBytes) {
      return { privateKey, publicKey };
    }
  }
  throw new Error(`No usable key pair was generated in ${String(draws)} attempts.`);
}

function drawPair(comment: string): { readonly private: string; readonly public: string } {
  return ssh2.utils.generateKeyPairSync('ed25519', { comment });
}
