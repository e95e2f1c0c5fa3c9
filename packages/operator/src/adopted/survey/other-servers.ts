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
  const expected = services.find(({ name }) => name === server.service)?.adoption.companions ?? [];
  const required = expected.filter((one) => one.required).map((one) => one.process);
  const missing: Finding = {
    kind: 'refused',
    reason: 'server-not-found',
    says: `${server.service} needs ${required.join(' and ')} on the same machine, under that process name and in a separate systemd unit.`,
  };
  return [
    ...((server.companions?.length ?? 0) < required.length ? [missing] : []),
    ...listStrangers(server.service, detected, services).map((name): Finding => ({
      kind: 'refused',
      reason: 'state-at-risk',
      loss: name,
      strategies: ['upgrade'],
      says: `a server of ${name} also runs there. An upgrade reboots it without checking its quorum, and discards any of its data on the root volume.`,
      next: `Move ${name} to other machines first. If it survives this, adopt with --accept-loss ${name}.`,
    })),
  ];
}

/** The detected services that are neither the cluster's own nor one of its companions, and whose quorum is therefore not checked. Pure. */
export function listStrangers(
  service: string,
  detected: readonly string[],
  services: readonly AdoptableService[],
): readonly string[] {
  const adoptionOf = (name: string): AdoptableService['adoption'] | undefined =>
    services.find((one) => one.name === name)?.adoption;
  const expected = adoptionOf(service)?.companions ?? [];
  return [...new Set(detected)].filter(
    (name) => name !== service && !expected.some((one) => one.process === adoptionOf(name)?.server.process),
  );
}
