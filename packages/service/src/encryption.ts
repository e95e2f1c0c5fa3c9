import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';

const [nonceBytes, tagBytes] = [12, 16];

/** The number of bytes by which {@link encryptPart} lengthens a part: its nonce and its tag. */
export const encryptionOverheadBytes: number = nonceBytes + tagBytes;

/** The key that encrypts a cluster's snapshots on the operator's machine. */
export interface SnapshotKey {
  /** Where the key is stored: the state bucket, and the cluster's prefix in it. Each snapshot names this in plain text. */
  readonly location: { readonly region: string; readonly bucket: string; readonly prefix: string };
  readonly secret: Uint8Array;
}

/** Encrypts one part of a backup or a snapshot with AES-256-GCM. The name is authenticated too, so that no part can take another's place. */
export function encryptPart(key: Uint8Array, name: string, plain: Uint8Array): Buffer {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv('aes-256-gcm', key, nonce).setAAD(Buffer.from(name));
  return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

/** Decrypts the result of {@link encryptPart}. Throws if the part was changed, or the key or the name is wrong. */
export function decryptPart(key: Uint8Array, name: string, sealed: Uint8Array): Buffer {
  const nonce = sealed.subarray(0, nonceBytes);
  const decipher = createDecipheriv('aes-256-gcm', key, nonce, { authTagLength: tagBytes });
  decipher.setAAD(Buffer.from(name)).setAuthTag(sealed.subarray(-tagBytes));
  const plain = decipher.update(sealed.subarray(nonceBytes, -tagBytes));
  // GCM has no padding, so this only verifies the tag.
  decipher.final();
  return plain;
}
