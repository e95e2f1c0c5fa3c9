import { Ec2Machines } from '@moult/aws';
import { type ClusterInstance, listClusterInstances, removeResource } from '@moult/aws/internal';
import { clusterId, type AccountSession } from '../../provisioned/session/cluster-session.js';
import { CommandFailed } from '@moult/service';
import { pollForLastAnswer } from '../../account/last-answer.js';

/**
 * Terminates the cluster's instances. It first turns `DeleteOnTermination` off for their data volumes, even if the command deletes those
 * later.
 */
export async function terminateInstances(session: AccountSession, signal: AbortSignal): Promise<void> {
  const { ec2, ec2Reads } = session.clients;
  const instances = await listClusterInstances(ec2Reads, clusterId(session));
  const machines = new Ec2Machines({
    ec2,
    ec2Reads,
    now: Date.now,
    site: { ...clusterId(session), nodes: [] },
  });
  await Promise.all(instances.map((one) => terminateInstance(session, machines, { one, signal })));
}

/** Upper bound (ms) for EC2 to show a change to `DeleteOnTermination`. */
const settledMs = 120_000;

async function terminateInstance(
  session: AccountSession,
  machines: Ec2Machines,
  { one: { id, node }, signal }: { readonly one: ClusterInstance; readonly signal: AbortSignal },
): Promise<void> {
  const outcome = await pollForLastAnswer(
    () => {
      const call = { token: `destroy-${id}`, notAfter: Date.now() + 20_000 };
      return machines.terminate({ kind: 'terminate', instance: id }, call);
    },
    ({ kind }) => kind === 'done' || kind === 'refused',
    { what: `the termination of ${id}`, everyMs: 1_000, deadlineMs: settledMs, signal },
  );
  if (outcome.kind !== 'done') throw CommandFailed.of('termination-failed', 3, outcome.because);
  await removeResource(session.clients.ec2Reads, { kind: 'instance', id }, signal);
  session.say(`${node ?? 'no node'}: instance ${id} is terminated`);
}
