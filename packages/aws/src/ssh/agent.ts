import ssh2, { type BaseAgent, type ParsedKey } from 'ssh2';

/** A key of an agent, as `type base64`. */
export function publicLine(key: Pick<ParsedKey, 'type' | 'getPublicSSH'>): string {
  return `${key.type} ${key.getPublicSSH().toString('base64')}`;
}

/**
 * An SSH agent that offers the key `first` before its others. A server disconnects after a few refused keys (OpenSSH's `MaxAuthTries` is
 * six), so the right key must come early. The others follow, for instances that were launched with another key pair.
 */
export function agentOffering(socket: string, first: string | undefined): BaseAgent {
  const agent = ssh2.createAgent(socket);
  if (first === undefined) return agent;
  const ask = agent.getIdentities.bind(agent);
  const rank = (key: unknown): number => (lineOf(key) === first ? 0 : 1);
  agent.getIdentities = (answer) => {
    ask((error, keys) => {
      if (keys === undefined) answer(error);
      else
        answer(
          error,
          [...keys].sort((one, next) => rank(one) - rank(next)),
        );
    });
  };
  return agent;
}

function lineOf(key: unknown): string | undefined {
  const parsed = ssh2.utils.parseKey(key as Buffer);
  return parsed instanceof Error ? undefined : publicLine(parsed);
}
