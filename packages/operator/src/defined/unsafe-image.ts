import type { ClusterDescription } from '@moult/cluster-stack';
import type { ServiceImages } from '@moult/image-builder';
import { errorMessage } from '@moult/rolling-upgrade';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { DefinedCluster } from './context.js';

/** The program with which an image's scripts act as the service's user. Images from before it did that work as root. */
const runAsPath = '/usr/lib/moult/run-as';

const script = {
  text: `if [ -e ${runAsPath} ]; then echo present; else echo absent; fi`,
  // The script tests one file, so this mainly allows for the SSH login.
  deadlineMs: 15_000,
};

/**
 * Warns of nodes whose image lets root trust files of the service's user. It asks the nodes, because the lock file may already pin another
 * image. A node that does not respond is left out.
 */
export async function readUnsafeImageWarnings(
  { invocation, service, hints }: Pick<DefinedCluster, 'hints' | 'invocation' | 'service'>,
  session: ClusterSession,
  { stack, nodes }: { readonly stack: ClusterDescription | null; readonly nodes: readonly string[] },
): Promise<readonly string[]> {
  // `status` reads too little of the definition to have its recipe or its pin.
  const images = await invocation.services.find(({ name }) => name === service.name)?.images?.();
  if (stack === null || images === undefined || !needsRunAs(images)) return [];
  let affected: readonly string[];
  try {
    affected = await findNodesWithoutRunAs(session, stack, nodes);
  } catch (error) {
    return [`cannot check the guest scripts of the nodes: ${errorMessage(error)}`];
  }
  if (affected.length === 0) return [];
  const remedy = `Unless you already have, rebuild the image with ${hints.other('build', '--refresh')}. Then apply it, which replaces every node.`;
  return [
    `On ${affected.join(', ')}, the image's scripts run as root on input that the service's user controls, so that user may be able to become root. ${remedy}`,
  ];
}

/** Only the services whose scripts touch their user's files have the program, so only their older images are affected. */
function needsRunAs(images: ServiceImages): boolean {
  const { files = [] } = images.image({
    version: images.defaultVersion,
    architecture: 'x86_64',
    settings: {},
  });
  return files.some(({ to }) => to === runAsPath);
}

async function findNodesWithoutRunAs(
  session: ClusterSession,
  stack: ClusterDescription,
  nodes: readonly string[],
): Promise<readonly string[]> {
  await using opened = await openObservedCluster(session, stack);
  const results = await Promise.all(
    nodes.map(async (node) => opened.reach.run?.(node, script).catch(() => undefined)),
  );
  return nodes.filter((_, index) => results[index]?.stdout.trim() === 'absent');
}
