import type { LaunchSettings } from '@moult/aws/internal';
import type { AdoptableService } from '../cluster/services.js';
import type { SurveyedMachine } from '../survey/machines.js';
import { listStrangers } from '../survey/other-servers.js';

/** The reasons why a machine cannot be replaced by an empty one from its group, a clause each. Pure. */
export function listLayoutBlockers(
  { instance, machine: { server, servers } }: SurveyedMachine,
  { devices }: Pick<LaunchSettings, 'devices'>,
  services: readonly AdoptableService[],
): readonly string[] {
  if (server === null) return [`no server runs on ${instance.id}`];
  const others = [
    ...listStrangers(server.service, servers, services),
    ...(server.companions ?? []).map(({ unit }) => unit),
  ];
  // A volume that the template does not create, and that outlives its instance, was attached by a script or a hook.
  const reattached = instance.data.filter(
    ({ volume, device, endsWithInstance }) =>
      server.volumes.includes(volume) && endsWithInstance !== 'yes' && !devices.includes(device),
  );
  return [
    ...others.map(
      (name) => `a server of ${name} also runs on ${instance.id}, and nothing would check its quorum`,
    ),
    ...reattached.map(
      ({ volume }) =>
        `the data of ${instance.id} is on ${volume}, which the group does not create: a successor that reattaches it cannot join while the old member runs`,
    ),
  ];
}
