import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Ports } from '@moult/rolling-upgrade';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { CommandSession, AccountSession } from '../session/cluster-session.js';
import { applyStack } from './apply-stack.js';
import { countDnsNodes, readPublishedStack } from './published-nodes.js';
import { updateOutputs } from './update-outputs.js';

/** Wraps the ports of a resize, so that the SSM parameters follow its journal: before a member changes, and before an instance is terminated. */
export function publishMembers(session: AccountSession, stack: ClusterDescription, ports: Ports): Ports {
  if (stack.resize === undefined) return ports;
  const { machines, changeMember } = ports;
  let published: number | undefined;
  const publish = async (): Promise<void> => {
    const count = (await readPublishedStack(session, stack)).nodes.length;
    if (count !== published && (await updateOutputs(session, stack))) published = count;
  };
  return {
    ...ports,
    ...(changeMember && { changeMember: (effect, call) => publish().then(() => changeMember(effect, call)) }),
    machines: {
      launch: (effect, call) => machines.launch(effect, call),
      stop: (effect, call) => machines.stop(effect, call),
      terminate: (effect, call) => publish().then(() => machines.terminate(effect, call)),
    },
  };
}

/**
 * Publishes the members of a resize that has stopped, and may stay so for days. Only Terraform changes the DNS records, and it cannot run
 * beside the engine. A failure is a warning, so that the reason for the stop is still printed.
 */
export async function publishStoppedResize(
  session: CommandSession,
  stack: ClusterDescription,
): Promise<void> {
  const { resize, names } = stack;
  try {
    await updateOutputs(session, stack);
    if (resize === undefined || names === undefined) return;
    const { nodes } = await readPublishedStack(session, stack);
    const published = countDnsNodes(session.release.service, resize, nodes.length);
    if (published === resize.published) return;
    // The first interrupt has stopped the run, so only a second one stops Terraform.
    const { interrupts } = session;
    const patient = {
      ...interrupts,
      first: interrupts.second,
      readStopRequest: () => (interrupts.readStopRequest() === 'now' ? 'now' : 'none'),
    } as const;
    await applyStack(
      { ...session, interrupts: patient },
      { resize: { ...resize, published }, volumes: 'kept' },
    );
  } catch (error) {
    session.say(`warning: the DNS records may not list the current members: ${errorMessage(error)}`);
  }
}
