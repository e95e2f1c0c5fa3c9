import type { InstanceSurvey, MachineFacts, ServerFacts } from '@moult/aws/internal';
import { unitName } from '../cluster/record.js';
import type { AdoptableService } from '../cluster/services.js';
import { judgeCompanionData } from './companions.js';
import { createBlocker, type Finding, limitTo } from './finding.js';
import { judgeOtherData } from './other-data.js';
import { judgeOtherServers } from './other-servers.js';
import { refuseLeave } from './restart-hazards.js';
import { userDataText } from './user-data-text.js';
import { judgeUserData } from './user-data.js';

/** An inspected machine and its EC2 data. */
export interface SurveyedMachine {
  /** The instance's label in messages. */
  readonly node: string;
  readonly instance: InstanceSurvey;
  readonly machine: MachineFacts;
}

/** The services to look for. */
export interface ServiceChoice {
  readonly services: readonly AdoptableService[];
  /** The name given with `--service`; null for any. */
  readonly wanted: string | null;
}

/** Refuses machines that run different services, because the adoption record stores one service for the whole cluster. */
export function servicesDiffer(machines: readonly SurveyedMachine[]): readonly Finding[] {
  const services = [...new Set(machines.flatMap(({ machine }) => machine.server?.service ?? []))];
  const says = `the nodes have different services: ${services.join(', ')}.`;
  return services.length < 2 ? [] : [{ kind: 'refused', reason: 'nodes-differ', says }];
}

/** Finds the blockers and warnings of a machine. Pure. */
export function judgeMachine(
  { node, instance, machine }: SurveyedMachine,
  choice: ServiceChoice,
  rootData?: 'to-move',
): readonly Finding[] {
  const { server, servers } = machine;
  const of = (findings: readonly Finding[]): readonly Finding[] =>
    findings.map((finding) => ({ ...finding, node }));
  const outdated = judgeSystemd(machine);
  if (outdated.length > 0) return of(outdated);
  if (server === null) return of([noServer(servers, choice)]);
  const { services } = choice;
  const { companions = [] } = server;
  const places = [server, ...companions.filter(({ kind }) => kind === 'database')].map(({ data }) => ({
    data,
    mountedAt: server.mount.at,
  }));
  const userData = instance.userData === null ? '' : userDataText(instance.userData);
  const unit = judgeUnit(server, services.find(({ name }) => name === server.service)?.adoption.leaveCommand);
  // The data directory is not checked if the systemd unit is unsupported, because the paths may be wrong, as for a server in a container.
  const data = unit.some(({ kind }) => kind === 'refused')
    ? []
    : limitTo(
        'upgrade',
        judgeStorage(server) ?? [...judgeData(server, instance, rootData), ...judgeOtherData(server)],
      );
  const ofCompanions = companions.flatMap((one) => [
    ...judgeUnit({ ...one, service: `the companion service with data in ${one.data}`, stop: '' }),
    ...(one.container ? [] : limitTo('upgrade', judgeCompanionData(one, server))),
  ]);
  const harms = limitTo(
    'upgrade',
    places.flatMap((place) => judgeUserData(userData, place, services)),
  );
  return of([...unit, ...data, ...ofCompanions, ...judgeOtherServers(server, servers, services), ...harms]);
}

/** The oldest supported systemd version: that of Amazon Linux 2 and RHEL 7, and the oldest that the scripts are tested with. */
const oldestSystemd = 219;

function judgeSystemd({ systemd = oldestSystemd }: MachineFacts): readonly Finding[] {
  if (systemd !== null && systemd >= oldestSystemd) return [];
  const found =
    systemd === null ? 'systemctl reports no version' : `the machine has systemd ${String(systemd)}`;
  const says = `${found}; Moult needs systemd ${String(oldestSystemd)} or newer to stop and start the member.`;
  return [{ kind: 'refused', reason: 'systemd-too-old', says }];
}

function noServer(servers: readonly string[], { services, wanted }: ServiceChoice): Finding {
  const own = wanted === null ? servers : servers.filter((one) => one === wanted);
  const what = wanted ?? services.map(({ name }) => name).join(' or ');
  if (own.length === 0)
    return {
      kind: 'refused',
      reason: 'server-not-found',
      says: `no server of ${what} runs there with its database open.`,
      next: 'Start the server if it is stopped, and write to it if it has no data yet. Select only the server instances: clients have no data to preserve.',
    };
  return new Set(own).size > 1
    ? {
        kind: 'refused',
        reason: 'several-servers',
        says: `${own.join(' and ')} run there.`,
        next: 'Select one with --service.',
      }
    : {
        kind: 'refused',
        reason: 'several-servers',
        says: `${String(own.length)} servers of ${what} run there: Moult supports one per machine.`,
      };
}

function judgeUnit(
  {
    service,
    unit,
    state,
    stop,
    container,
  }: Pick<ServerFacts, 'container' | 'service' | 'state' | 'stop' | 'unit'>,
  leaveCommand: readonly string[] = [],
): readonly Finding[] {
  if (container === true)
    return [
      {
        kind: 'refused',
        reason: 'service-in-container',
        says: `${service} runs in a container, whose version and files do not come from the machine's image.`,
        next: 'Run it directly on the machine, as a systemd service.',
      },
    ];
  if (!unitName.safeParse(unit).success)
    return [
      {
        kind: 'refused',
        reason: 'no-systemd-unit',
        says: `${service} was not started by a systemd service.`,
        next: 'Run it as a systemd service: Moult stops and starts it through its unit.',
      },
    ];
  // Refuses a unit whose stop command leaves the cluster, because the server would no longer be a peer and might not rejoin.
  if (leaveCommand.length > 0 && containsInOrder(stop, leaveCommand))
    return [refuseLeave(unit, leaveCommand)];
  if (/^(enabled|generated|indirect|alias)/.test(state)) return [];
  const says = `${unit}.service is ${state === '' ? 'not enabled' : state}: nothing starts it after a reboot.`;
  return [{ kind: 'warning', says, next: 'Enable it with systemctl enable, also in a new image.' }];
}

/** Whether the text contains the words in this order. The scripts on the instance use the same test before they stop a unit. */
function containsInOrder(text: string, [word, ...rest]: readonly string[]): boolean {
  if (word === undefined) return true;
  const at = text.indexOf(word);
  return at >= 0 && containsInOrder(text.slice(at + word.length), rest);
}

/** Refuses data on instance store or on a RAID, which a single EBS snapshot cannot capture. Null for any other storage. */
function judgeStorage({ storage, data, volumes }: ServerFacts): readonly Finding[] | null {
  const next = 'Move the data to one EBS volume per node.';
  if (storage === 'instance-store') {
    const says = `the data in ${data} is on instance store, which EC2 cannot snapshot.`;
    return [{ kind: 'refused', reason: 'data-on-instance-store', says, next }];
  }
  if (storage !== 'raid' || volumes.length < 2) return null;
  const says = `the data in ${data} is on a RAID of ${volumes.join(', ')}; Moult snapshots and mounts one volume per node.`;
  return [{ kind: 'refused', reason: 'data-on-raid', says, next }];
}

function judgeData(
  server: ServerFacts,
  { data, root }: InstanceSurvey,
  rootData: 'to-move' | undefined,
): readonly Finding[] {
  const { volumes, mount, dataOnRoot, logsOnRoot } = server;
  if (dataOnRoot || (root !== undefined && volumes.includes(root))) {
    const says = `the data in ${server.data} is on the root volume, which an upgrade replaces.`;
    return rootData === 'to-move'
      ? [{ kind: 'fact', says, next: 'It will be moved to a separate volume.' }]
      : [
          createBlocker(
            'data-on-root',
            says,
            'Adopt with --move-data to move it to a separate volume, one node at a time.',
          ),
        ];
  }
  const [volume] = volumes;
  if (volume === undefined)
    return [
      createBlocker(
        'data-volume-unsupported',
        `${server.device}, which holds the data, cannot be mapped to an EBS volume ID.`,
        'Use a Nitro instance type: Moult identifies volumes by their NVMe device names.',
      ),
    ];
  return [
    ...(volumes.length === 1
      ? []
      : [
          createBlocker(
            'data-volume-unsupported',
            `the data is on several volumes: ${volumes.join(', ')}; Moult supports one per node.`,
          ),
        ]),
    ...(data.some((one) => one.volume === volume)
      ? []
      : [
          createBlocker(
            'data-volume-unsupported',
            `EC2 does not list ${volume} as attached to this instance.`,
          ),
        ]),
    ...notAtBoot(mount),
    ...(mount.uuid === ''
      ? [
          createBlocker(
            'data-volume-unsupported',
            `the file system at ${mount.at} has no UUID to find it by.`,
          ),
        ]
      : []),
    ...(logsOnRoot
      ? [
          createBlocker(
            'data-on-root',
            'the write-ahead log is on the root volume, or a linked directory is outside the data volume, which is all that an upgrade keeps.',
          ),
        ]
      : []),
  ];
}

/**
 * Warns if the data volume is not mounted at boot, because a member that starts on an empty directory of the root volume loses its
 * identity.
 */
function notAtBoot({ at, uuid, type, fstab, unit }: ServerFacts['mount']): readonly Finding[] {
  if (fstab !== '' || unit !== '') return [];
  return [
    {
      kind: 'warning',
      says: `nothing mounts ${at} after a reboot.`,
      next: `Add UUID=${uuid} ${at} ${type} defaults,nofail 0 2 to /etc/fstab, and RequiresMountsFor=${at} to the unit. An upgrade adds both.`,
    },
  ];
}
