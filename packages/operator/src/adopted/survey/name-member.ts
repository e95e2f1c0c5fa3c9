import { runScript, type ServerFacts } from '@moult/aws/internal';
import type { Account } from '../cluster/account.js';
import { readMemberAccess } from '../cluster/member-access.js';
import { connectionOf, type MemberReach } from '../cluster/member-reach.js';
import type { MemberNode } from '../cluster/record.js';
import { type AdoptableService, loadAdoptableService } from '../cluster/services.js';
import { identityFailure } from './ask-members.js';
import { companionsOf, recordedUser } from './companions.js';
import type { Finding } from './finding.js';
import { groupOf } from './instances.js';
import type { SurveyedMachine } from './machines.js';
import { findApi } from './member-api.js';
import type { OpenMachine } from './open-machines.js';

/** A machine whose member reported its name. */
export interface NamedMachine extends SurveyedMachine {
  readonly server: ServerFacts;
  readonly service: AdoptableService;
  readonly member: MemberNode;
}

const unnamed = { name: '' } as const;

/**
 * Builds the node record for an instance, under the name that its member reports. An instance without a server process is skipped, because
 * that is reported elsewhere.
 */
export async function nameMember(
  account: Account,
  surveyed: SurveyedMachine,
  open: OpenMachine | undefined,
): Promise<Finding | NamedMachine | typeof unnamed> {
  const { node, instance, machine } = surveyed;
  const { server } = machine;
  const session = open?.session;
  const volume = volumeOf(surveyed);
  const address = instance.privateAddress;
  if (server === null || session === undefined || volume === undefined || address === undefined)
    return unnamed;
  const { listens, configuration, mount } = server;
  const service = await loadAdoptableService(account.services, server.service);
  const { adoption } = service;
  const reach: Omit<MemberReach, 'nodes'> = {
    access: await readMemberAccess(adoption, account),
    now: () => account.now().getTime(),
    forward: (_, { host, port }) => Promise.resolve(() => session.forward(host, port)),
    run: (_, script) => runScript(session, script),
    roundTripMs: () => session.roundTripMs?.() ?? 0,
  };
  const found = await findApi(service, listens, reach, node);
  if (found.kind === 'none') return found.finding;
  const { api } = found;
  const named = await adoption
    .memberName(connectionOf({ ...reach, nodes: [{ name: node, api, address }] }), node)
    .catch((error: unknown) => identityFailure(adoption, error, { node, configuration }));
  if (typeof named !== 'string') return named;
  const { id, zone } = instance;
  const options = mount.fstab === '' ? `${mount.options},nofail` : mount.fstab;
  const { at, uuid, type } = mount;
  const member: MemberNode = {
    name: named,
    instance: id,
    zone,
    address,
    volume,
    data: server.data,
    mount: { at, uuid, type, options },
    api,
    ...describeStorage(server),
    ...recordedUser(server),
    ...groupNamed(instance),
    ...companionsNamed(server),
  };
  return { ...surveyed, server, service, member };
}

/** The volume that holds the data, or a part of it. Without one, the root volume identifies the node. */
function volumeOf({ instance, machine: { server } }: SurveyedMachine): string | undefined {
  return server?.volumes.find((id) => instance.data.some(({ volume }) => volume === id)) ?? instance.root;
}

function describeStorage({ storage, volumes, dataOnRoot }: ServerFacts): Pick<MemberNode, 'storage'> {
  if (storage === 'instance-store') return { storage };
  return volumes.length === 0 && !dataOnRoot ? { storage: 'unknown' } : {};
}

function companionsNamed(server: ServerFacts): Pick<MemberNode, 'companions'> {
  const companions = companionsOf(server);
  return companions.length === 0 ? {} : { companions };
}

function groupNamed({ tags }: SurveyedMachine['instance']): Pick<MemberNode, 'group'> {
  const group = groupOf(tags);
  return group === undefined ? {} : { group };
}
