import { type InstanceSurvey, type RootSshPool, surveyInstances } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { Account } from '../cluster/account.js';
import type { AdoptedCluster, MemberNode } from '../cluster/record.js';
import { loadAdoptableServices } from '../cluster/services.js';
import type { SurveyedMachine } from '../survey/machines.js';
import { nameMember } from '../survey/name-member.js';
import { askMachine } from '../survey/survey-cluster.js';

/** The SSH login timeout (ms), which includes reading the host keys from the console of a new instance. */
const openMs = 10_000;

/** A cluster, and the SSH sessions to its instances. */
export interface GroupSite {
  readonly account: Account;
  readonly sessions: RootSshPool;
  readonly cluster: Pick<AdoptedCluster, 'service' | 'unit'>;
}

/** Inspects a running instance as an adoption does. Rejects with the cause if that is not possible yet. */
export async function inspectInstance(
  { account, sessions, cluster }: GroupSite,
  id: string,
): Promise<SurveyedMachine> {
  const [[instance], services] = await Promise.all([
    surveyInstances(account.clients.ec2Reads, { by: 'id', ids: [id] }),
    loadAdoptableServices(account.services),
  ]);
  requireRunning(instance);
  const session = await sessions.open(id, openMs);
  const found = await askMachine({ instance, session }, { services, wanted: cluster.service }, []);
  if ('machine' in found) return found;
  sessions.drop(id);
  throw new Error(found.says);
}

function requireRunning(instance: InstanceSurvey | undefined): asserts instance is InstanceSurvey {
  if (instance?.state !== 'running') throw new Error(`the instance is ${instance?.state ?? 'not listed'}`);
}

/** Finds the member on an instance. Returns its node, or a clause that says why it is not known. It never rejects. */
export async function identifyMember(site: GroupSite, id: string): Promise<MemberNode | string> {
  const { account, sessions, cluster } = site;
  try {
    const surveyed = await inspectInstance(site, id);
    const named = await nameMember(account, surveyed, {
      instance: surveyed.instance,
      session: await sessions.open(id, openMs),
    });
    if ('says' in named) return named.says.replace(/\.$/, '');
    if (!('member' in named)) return `no server of ${cluster.service} runs there with its database open`;
    const { unit } = named.server;
    if (unit === '') return `${cluster.service} was not started by a systemd service`;
    return { ...named.member, ...(unit !== cluster.unit && { unit }) };
  } catch (error) {
    return errorMessage(error).replace(/\.$/, '');
  }
}
