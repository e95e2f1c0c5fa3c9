import type { ServerFacts } from '@moult/aws/internal';
import type { AdoptableService } from '../cluster/services.js';
import type { Finding } from './finding.js';

/**
 * Refuses a machine that lacks a required companion. Safety rule: it also refuses another stateful server, because an upgrade would stop
 * that server's members without any check, and could discard the data of all of them. Pure.
 */
export function judgeOtherServers(
  server: ServerFacts,
  detected: readonly string[],
  services: readonly AdoptableService[],
): readonly Finding[] {
  const adoptionOf = (name: string): AdoptableService['adoption'] | undefined =>
    services.find((one) => one.name === name)?.adoption;
  const expected = adoptionOf(server.service)?.companions ?? [];
  const required = expected.filter((one) => one.required).map((one) => one.process);
  const strangers = [...new Set(detected)].filter(
    (name) =>
      name !== server.service && !expected.some((one) => one.process === adoptionOf(name)?.server.process),
  );
  const missing: Finding = {
    kind: 'refused',
    reason: 'server-not-found',
    says: `${server.service} needs ${required.join(' and ')} on the same machine, under that process name and in a separate systemd unit.`,
  };
  return [
    ...((server.companions?.length ?? 0) < required.length ? [missing] : []),
    ...strangers.map((name): Finding => ({
      kind: 'refused',
      reason: 'state-at-risk',
      loss: name,
      says: `a server of ${name} also runs there. An upgrade reboots it without checking its quorum, and discards any of its data on the root volume.`,
      next: `Move ${name} to other machines first. If it survives this, adopt with --accept-loss ${name}.`,
    })),
  ];
}
