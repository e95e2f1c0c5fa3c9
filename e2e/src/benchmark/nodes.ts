import { DescribeInstancesCommand, type Instance } from '@aws-sdk/client-ec2';
import { dial, readHostKeys } from '@moult/aws';
import { listClusterInstances, poll, type SshSession } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { ClusterSession } from '@moult/operator/internal';
import type { Stretch } from '@moult/report/internal';
import { awaitAddresses, type RehearsedService } from '@moult/rehearsal';
import { type ClusterConnection, requireCapability } from '@moult/service';

/** The cluster and credentials for an upgrade procedure that does not use Moult's engine. */
export interface Procedure {
  readonly session: ClusterSession;
  readonly description: ClusterDescription;
  readonly service: RehearsedService;
  readonly reach: ClusterConnection;
  readonly privateKey: string;
  readonly image: string;
}

/** Replaces every node, and returns the time span of each replacement. */
export type Roll = () => Promise<ReadonlyMap<string, Stretch>>;

/** The procedure fails unless a replaced node is a voter again within this time (ms). */
const backMs = 300_000;
const sshMs = 60_000;

/** The full EC2 description of each node's instance. */
export async function instancesByNode({
  session: clusterSession,
  description,
}: Procedure): Promise<ReadonlyMap<string, Instance>> {
  const { ec2Reads } = clusterSession.clients;
  const known = await listClusterInstances(ec2Reads, description);
  const InstanceIds = known.map(({ id }) => id);
  const { Reservations = [] } = await ec2Reads.send(new DescribeInstancesCommand({ InstanceIds }));
  const all = Reservations.flatMap(({ Instances = [] }) => Instances);
  return new Map(
    known.map(({ id, node = '' }) => [node, all.find(({ InstanceId }) => InstanceId === id) ?? {}]),
  );
}

/** Opens SSH to an instance once its console shows its host keys, and EC2 reports it as running. */
export async function openSsh(
  { session: clusterSession, privateKey }: Procedure,
  instanceId: string,
): Promise<SshSession> {
  const { ec2Reads } = clusterSession.clients;
  const hostKeys = await readHostKeys(ec2Reads, instanceId, { deadlineMs: backMs, everyMs: 300 });
  const { private: host } = await awaitAddresses(ec2Reads, instanceId);
  const user = requireCapability(clusterSession.release.service, 'provisioning').loginUser;
  return dial(
    { name: instanceId, host, user, auth: { kind: 'key', privateKey }, hostKeys },
    { deadlineMs: sshMs },
  );
}

/** Runs a command as root; rejects if it fails. */
export async function runAsRoot(ssh: SshSession, command: string): Promise<void> {
  const { ended, stderr } = await ssh.exec(`sudo -n ${command}`, { deadlineMs: sshMs });
  if (ended.kind !== 'exited' || ended.code !== 0)
    throw new Error(`${ssh.target.name}: ${command} failed: ${stderr}`);
}

/** Waits until a node reports that it is a voter and knows a leader. */
export async function untilVoter({ service, reach }: Procedure, node: string): Promise<void> {
  const quorumProbe = service.quorumProbe(node, reach);
  await poll(
    async () => {
      const said = await quorumProbe.look(AbortSignal.timeout(1_000));
      return said.kind === 'ok' && said.result.role === 'voter' && said.result.leader !== null
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: 'the member reports no leader' };
    },
    { what: `${node} to vote again`, everyMs: 200, deadlineMs: backMs, isFatal: () => false },
  );
}

/** The member that reports itself as the leader. */
export async function findLeader(service: RehearsedService, reach: ClusterConnection): Promise<string> {
  const said = reach.nodes.map(async (node) => {
    const answer = await service.quorumProbe(node, reach).look(AbortSignal.timeout(3_000));
    return answer.kind === 'ok' && answer.result.leader === node ? [node] : [];
  });
  const [leader] = (await Promise.all(said)).flat();
  if (leader === undefined) throw new Error('no member reports itself as the leader');
  return leader;
}
