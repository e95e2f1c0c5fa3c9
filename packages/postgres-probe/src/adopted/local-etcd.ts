import { judge, look } from '@moult/etcd-probe';
import { type ClusterObservation, describeMemberReason, type EtcdClient } from '@moult/etcd-probe/internal';
import { answersOf } from '@moult/member-probe';
import { memberDeadlineMs, reasonOf } from '@moult/member-probe/internal';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import type { ObservedMember, ObservedService, UnsafeSetting } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { etcdPort, etcdVariables, createLocalEtcdClients } from './etcd-client.js';

/** Why a node does not count as healthy although its PostgreSQL may be. */
export interface EtcdProblem {
  readonly node: string;
  /** The problem, as a sentence without a full stop. */
  readonly because: string;
  /** Set if etcd rejects the operator's login. */
  readonly isDenied?: boolean;
}

/** The state of etcd on the database nodes. Everything is empty if etcd runs elsewhere. */
export interface EtcdFindings {
  readonly problems: readonly EtcdProblem[];
  readonly unsafe: readonly UnsafeSetting[];
  readonly cautions: readonly string[];
}

/** Prints the number of etcd processes. */
const countScript = 'cat /proc/[0-9]*/comm 2>/dev/null | grep -cx etcd';

/**
 * The deadline of the script that counts a node's etcd processes (ms). It is short because Moult discards health results older than five
 * seconds.
 */
const scriptMs = 3_000;

/** Observes the etcd members on the database nodes, whose quorum a reboot affects too. */
export class LocalEtcd {
  readonly #connection: ClusterConnection;
  /**
   * The factory of etcd clients. It is set once etcd is seen on any node and then kept, so that a stopped etcd is never mistaken for one
   * that runs on other instances.
   */
  #clients: Promise<(node: string) => EtcdClient> | undefined;

  constructor(connection: ClusterConnection) {
    this.#connection = connection;
  }

  /** Queries all nodes. If one of them runs etcd, each must have a healthy member. */
  async look(): Promise<EtcdFindings> {
    const { nodes, now } = this.#connection;
    if (this.#clients === undefined) {
      const found = await Promise.all(nodes.map((node) => this.#runsEtcd(node)));
      if (!found.includes(true))
        return { problems: found.filter((one) => typeof one !== 'boolean'), unsafe: [], cautions: [] };
      this.#clients = createLocalEtcdClients(this.#connection);
    }
    const deadlineMs = memberDeadlineMs(this.#connection);
    return judgeLocalEtcd(await look(nodes.map(await this.#clients), { now, deadlineMs, hashes: 'no' }));
  }

  async #runsEtcd(node: string): Promise<boolean | EtcdProblem> {
    try {
      const result = await this.#connection.run?.(node, { text: countScript, deadlineMs: scriptMs });
      const count = result?.stdout.trim() ?? '';
      if (!/^\d+$/.test(count)) throw new Error(result?.stderr.trim() ?? 'scripts cannot be run');
      return count !== '0';
    } catch (error) {
      return { node, because: `it is unknown whether etcd runs on ${node}: ${reasonOf(error)}` };
    }
  }
}

/** Evaluates the etcd members of all nodes, which are labelled with the nodes' names. Pure. */
function judgeLocalEtcd(seen: ClusterObservation): EtcdFindings {
  const { members, voters, versions } = judge(seen);
  const isUnreachable = answersOf(seen).length === 0;
  const problems = seen.members.flatMap(({ label: node, answer }, index): readonly EtcdProblem[] => {
    if (answer.kind === 'silent') {
      const advice = isUnreachable ? `; if it uses TLS, set ${etcdVariables.etcdCa}, _CERT and _KEY` : '';
      const because = `etcd on ${node} cannot be queried at 127.0.0.1:${String(etcdPort)}: ${answer.because}${advice}`;
      return [{ node, because, isDenied: answer.heard === 'no-rights' }];
    }
    const { kind, reasons = [] } = members[index] ?? {};
    if (kind === 'healthy') return [];
    return [{ node, because: `etcd on ${node} ${reasons.map(describeMemberReason).join(', and ')}` }];
  });
  const count = seen.members.length;
  const otherLayout = {
    node: seen.members[0]?.label ?? '',
    setting: 'the number of etcd members',
    value: String(voters.length),
    because: `Moult can protect etcd's quorum only if each of the ${String(count)} nodes runs one member, or none does`,
  };
  return {
    problems,
    unsafe: isUnreachable || voters.length === count ? [] : [otherLayout],
    cautions: isUnreachable
      ? []
      : [
          `etcd ${versions.join(' and ')} runs on the same nodes, and its version is not checked: an image with another minor version of etcd cannot be rolled back.`,
        ],
  };
}

/** Safety rule: in the observations of the returned driver, a node is healthy only if its etcd member is healthy too. */
export function withLocalEtcd(driver: ServiceDriver, connection: ClusterConnection): ServiceDriver {
  const etcd = new LocalEtcd(connection);
  return {
    ...driver,
    look: async (nodes) => merge(...(await Promise.all([driver.look(nodes), etcd.look()]))),
  };
}

function merge(seen: ObservedService, { problems, unsafe, cautions }: EtcdFindings): ObservedService {
  return {
    ...seen,
    members: seen.members.map((member) =>
      withProblem(
        member,
        problems.find(({ node }) => node === member.node),
      ),
    ),
    unsafe: [...seen.unsafe, ...unsafe],
    cautions: [...(seen.cautions ?? []), ...cautions, ...problems.map(({ because }) => `${because}.`)],
  };
}

/** Marks a member as unhealthy but still reachable, so that a primary whose etcd is down is never stopped without a switchover. */
function withProblem(member: ObservedMember, problem: EtcdProblem | undefined): ObservedMember {
  if (problem === undefined || member.answer.kind === 'silent') return member;
  if (problem.isDenied === true)
    return { ...member, answer: { kind: 'silent', because: problem.because, heard: 'no-rights' } };
  return { ...member, answer: { ...member.answer, healthy: false } };
}
