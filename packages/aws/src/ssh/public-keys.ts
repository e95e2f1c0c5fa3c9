import ssh2 from 'ssh2';
import { agentOffering, publicLine } from './agent.js';
import type { SshAuth } from './session.js';
import { SshFailed } from './ssh-failed.js';

/** The agent's timeout (ms). A slower one is waiting for user input, or is hung. */
const agentMs = 5_000;

/**
 * The public keys of a private key or agent, each as `type base64`. Rejects with {@link SshFailed} if the key is invalid or the agent does
 * not respond.
 */
export async function listPublicKeys(auth: SshAuth): Promise<readonly string[]> {
  return auth.kind === 'agent' ? listAgentKeys(auth.socket) : [publicHalf(auth.privateKey)];
}

/** The public key of a private key, as `type base64`. Throws {@link SshFailed} if the text is not a usable private key. */
export function publicHalf(privateKey: string): string {
  const parsed = ssh2.utils.parseKey(privateKey);
  if (parsed instanceof Error) throw unusable(`the key cannot be read: ${parsed.message}`);
  if (!parsed.isPrivateKey()) throw unusable('this is a public key, and a login needs the private one');
  return publicLine(parsed);
}

function unusable(because: string): SshFailed {
  return new SshFailed('authentication', because, { repeating: 'is-useless' });
}

async function listAgentKeys(socket: string): Promise<readonly string[]> {
  return new Promise((resolve, reject) => {
    const give = (because: string): void => reject(new SshFailed('authentication', because));
    const timer = setTimeout(() => give(`the SSH agent at ${socket} does not answer`), agentMs);
    agentOffering(socket, undefined).getIdentities((error, keys) => {
      clearTimeout(timer);
      if (error) give(`the SSH agent at ${socket} is unreachable: ${error.message}`);
      else resolve((keys ?? []).flatMap((key) => readable(key)));
    });
  });
}

function readable(key: unknown): readonly string[] {
  const parsed = ssh2.utils.parseKey(key as Buffer);
  return parsed instanceof Error ? [] : [publicLine(parsed)];
}
