import {
  describeReason as describeConsul,
  judge as judgeConsul,
  look as lookAtConsul,
} from '@moult/consul-probe';
import { describeReason as describeEtcd, judge as judgeEtcd, look as lookAtEtcd } from '@moult/etcd-probe';
import type { ServiceSeen } from '@moult/rolling-upgrade';
import { consulMember, driverFor, etcdMember, type MemberReach, rulesFor } from '../cluster/members.js';
import type { Finding } from './finding.js';
import { isWithoutGateway, reasonOf } from './member-api.js';
import type { Reason } from '@moult/service';

type Service = 'consul' | 'etcd';

/** A look at a cluster that has just changed its leader may come too early. */
const looks = 3;
const pauseMs = 1_500;

/** What a member calls itself, or why it does not say. `configuration`: the files that its command line names. */
export async function memberName(
  service: Service,
  reach: MemberReach,
  { node, configuration }: { readonly node: string; readonly configuration: readonly string[] },
): Promise<string | Finding> {
  try {
    if (service === 'consul') return (await (await consulMember(reach, node)).agentSelf()).node;
    const client = await etcdMember(reach, node);
    const [{ memberId }, members] = await Promise.all([client.status(), client.members()]);
    return members.find(({ id }) => id === memberId)?.name ?? BigInt(memberId).toString(16);
  } catch (error) {
    return notAnswered(service, error, { node, configuration });
  }
}

const rights = {
  etcd: 'Set ETCDCTL_USER and ETCDCTL_PASSWORD to a user with the role root.',
  consul: 'Set CONSUL_HTTP_TOKEN to a management token: Consul gives a snapshot to no other.',
} as const;

/** Why a member that answers does not tell who it is. Pure. */
export function notAnswered(
  service: Service,
  error: unknown,
  { node, configuration }: { readonly node: string; readonly configuration: readonly string[] },
): Finding {
  const refused = (reason: Reason, says: string, next?: string): Finding => ({
    kind: 'refused',
    reason,
    node,
    says,
    ...(next === undefined ? {} : { next }),
  });
  if (isWithoutGateway(error)) {
    const file = configuration.find((one) => /\.(ya?ml|conf)$/.test(one)) ?? 'its configuration file';
    return refused(
      'no-json-gateway',
      'etcd has no JSON gateway, by which Moult asks it.',
      `Write enable-grpc-gateway: true into ${file}, and restart one member after the other.`,
    );
  }
  const heard = error instanceof Error && 'heard' in error ? error.heard : undefined;
  if (heard === 'learner')
    return refused(
      'learner',
      'it is a learner, which has no vote.',
      'Promote it or remove it: etcdctl member promote ID.',
    );
  const says = `its member does not report its identity: ${reasonOf(error)}.`;
  return heard === 'no-rights'
    ? refused('not-let-in', says, rights[service])
    : refused('member-unidentified', says);
}

/** A member as it was seen. */
export interface MemberSurvey {
  readonly name: string;
  readonly version: string;
  readonly role: string;
}

/** Whom members let read a key; `unknown`: none of them said. */
export type Readers = 'everybody' | 'with-certificate' | 'who-logs-in' | 'unknown';

/** Every member, and what makes it unsafe to take one of them out. */
export interface MembersAsked {
  readonly members: readonly MemberSurvey[];
  readonly readers: Readers;
  readonly findings: readonly Finding[];
}

/** Asks every member for its health, and for settings that a roll is not safe under. `snapshots`: a folder, into which nothing is written. */
export async function askMembers(
  service: Service,
  reach: MemberReach,
  { snapshots, pause }: { readonly snapshots: string; readonly pause: (ms: number) => Promise<unknown> },
): Promise<MembersAsked> {
  const names = reach.nodes.map(({ name }) => name);
  const nobody: ServiceSeen = { members: [], guard: { kind: 'unread' }, unsafe: [] };
  const driver = driverFor(service, { rules: rulesFor(service, nobody, ''), snapshots }, reach);
  const healthOf = service === 'etcd' ? etcdHealth : consulHealth;
  let health = await healthOf(reach);
  for (let look = 1; look < looks && health.reasons.length > 0; look += 1) {
    await pause(pauseMs);
    health = await healthOf(reach);
  }
  return {
    members: health.members,
    readers: await readersOf(reach, (node, access) => readAnyKey(service, { ...reach, access }, node)),
    findings: memberFindings(service, health.reasons, await driver.look(names)),
  };
}

/** It need not exist. */
const anyKey = 'moult/created';

/**
 * Reads a key without a login or a token, because access control may be on and still allow anonymous reads. If that succeeds with the operator's
 * client certificate, it is repeated without it.
 */
export async function readersOf(
  { nodes, access: { tls } }: Pick<MemberReach, 'access' | 'nodes'>,
  read: (node: string, access: MemberReach['access']) => Promise<unknown>,
): Promise<Readers> {
  for (const { name } of nodes) {
    try {
      await read(name, { tls });
    } catch (error) {
      if (error instanceof Error && 'heard' in error && error.heard === 'no-rights') return 'who-logs-in';
      continue;
    }
    if (tls.cert === undefined) return 'everybody';
    // The error is a TLS alert or only a closed connection, depending on the TLS version.
    return read(name, { tls: tls.ca === undefined ? {} : { ca: tls.ca } }).then(
      () => 'everybody',
      () => 'with-certificate',
    );
  }
  return 'unknown';
}

async function readAnyKey(service: Service, reach: MemberReach, node: string): Promise<unknown> {
  return service === 'etcd'
    ? (await etcdMember(reach, node)).readKey(anyKey, 'linearizable')
    : (await consulMember(reach, node)).readKey(anyKey, 'default');
}

/** What was seen of the members, as findings. `reasons`: why their cluster is not healthy. Pure. */
export function memberFindings(
  service: Service,
  reasons: readonly string[],
  { members, unsafe, cautions = [] }: Pick<ServiceSeen, 'cautions' | 'members' | 'unsafe'>,
): readonly Finding[] {
  // Some questions are answered to everybody: a member may seem well to who has no rights.
  const shut = members.flatMap(({ node, answer }): readonly Finding[] =>
    answer.kind === 'silent' && answer.heard === 'no-rights'
      ? [
          {
            kind: 'refused',
            reason: 'not-let-in',
            node,
            says: `its data cannot be read: ${answer.because}.`,
            next: rights[service],
          },
        ]
      : [],
  );
  return [
    ...reasons.map((reason): Finding => ({
      kind: 'refused',
      reason: 'member-unhealthy',
      says: `${reason}.`,
    })),
    ...shut,
    ...unsafe.map(({ node, setting, value, because }): Finding => ({
      kind: 'refused',
      reason: 'unsafe-setting',
      node,
      says: `${setting} is ${value}: ${because}.`,
    })),
    ...cautions.map((says): Finding => ({ kind: 'warning', says })),
  ];
}

interface Health {
  readonly members: readonly MemberSurvey[];
  readonly reasons: readonly string[];
}

async function etcdHealth(reach: MemberReach): Promise<Health> {
  const clients = await Promise.all(reach.nodes.map(({ name }) => etcdMember(reach, name)));
  const judged = judgeEtcd(await lookAtEtcd(clients, { now: reach.now, hashes: 'no' }));
  return { members: judged.members.map(surveyOf), reasons: judged.reasons.map(describeEtcd) };
}

async function consulHealth(reach: MemberReach): Promise<Health> {
  const clients = await Promise.all(reach.nodes.map(({ name }) => consulMember(reach, name)));
  const judged = judgeConsul(await lookAtConsul(clients, { now: reach.now }));
  return { members: judged.members.map(surveyOf), reasons: judged.reasons.map(describeConsul) };
}

function surveyOf({
  member,
  numbers,
}: {
  readonly member: string;
  readonly numbers: { readonly version: string; readonly role: string } | null;
}): MemberSurvey {
  return { name: member, version: numbers?.version ?? '-', role: numbers?.role ?? 'silent' };
}
