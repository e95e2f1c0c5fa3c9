import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { createFolder } from './archives.js';

/** A throwaway OpenPGP key. GnuPG writes the key and its signatures, so that they share no assumption with Moult's reader. */
export interface Signer {
  /** The public key in ASCII armour. */
  readonly key: string;
  readonly fingerprint: string;
  /** Runs `gpg` with this key, and returns its output. */
  gpg(args: readonly string[], input?: Buffer | string): Promise<Buffer>;
}

/** Generates a key for this test. If it has a signing subkey, GnuPG signs with that. */
export async function createSigner({
  algorithm = 'rsa2048',
  subkey,
}: { readonly algorithm?: string; readonly subkey?: 'sign' | 'encrypt' } = {}): Promise<Signer> {
  const home = await createFolder();
  onTestFinished(async () => {
    await execa`gpgconf --homedir ${home} --kill gpg-agent`;
  });
  const gpg: Signer['gpg'] = async (args, input = '') => {
    const options = { input, encoding: 'buffer', stripFinalNewline: false } as const;
    const { stdout } = await execa(
      'gpg',
      ['--homedir', home, '--batch', '--passphrase', '', ...args],
      options,
    );
    return Buffer.from(stdout);
  };
  await gpg(['--quick-generate-key', 'Publisher <releases@example.com>', algorithm, 'sign']);
  const [, fingerprint = ''] = /^fpr:+(\w+)/m.exec(String(await gpg(['--list-keys', '--with-colons']))) ?? [];
  if (subkey !== undefined) await gpg(['--quick-add-key', fingerprint, algorithm, subkey]);
  return { key: String(await gpg(['--armor', '--export'])), fingerprint, gpg };
}
