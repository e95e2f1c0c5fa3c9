import { httpTransport } from '@moult/member-probe';
import { type Bad, bad, readOptionFile, type ProbeArguments } from '@moult/member-probe/internal';
import { z } from 'zod';
import { consulClient, type ConsulClient } from '../client/client.js';

/** The option that only Consul's probe has. */
export const ownOptions: readonly (readonly [string, string])[] = [
  ['--token-file <path>', 'file with an ACL token'],
];

/** Creates a client for each address on the command line. It reads the token file but opens no connection. */
export async function connect(flags: ProbeArguments): Promise<readonly ConsulClient[] | Bad> {
  const { tokenFile } = flags.options;
  const access: { readonly token?: string } | Bad = tokenFile === undefined ? {} : await readToken(tokenFile);
  if ('kind' in access) return access;
  return flags.addresses.map(({ address }) =>
    consulClient(httpTransport(address), { deadlineMs: flags.timeoutMs, ...access }),
  );
}

// The characters that HTTP allows in a header. A file with anything else is probably the wrong file.
const tokenText = z
  .string()
  .trim()
  .regex(/^[\x21-\x7e]{1,512}$/);

async function readToken(path: string): Promise<{ readonly token: string } | Bad> {
  const file = await readOptionFile('--token-file', path);
  if ('kind' in file) return file;
  const read = tokenText.safeParse(file.text);
  if (read.success) return { token: read.data };
  return bad(`--token-file ${path}: does not hold one token and nothing else`);
}
