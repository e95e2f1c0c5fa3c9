import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { ServiceImages } from '@moult/image-builder';
import { updatesRecord } from '@moult/image-builder/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import {
  secretsOf,
  type AccountSession,
  type MemberSession,
} from '../../provisioned/session/cluster-session.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { formatAwsCommand } from '../../messages/aws-command.js';

type Cluster = Pick<DefinedCluster, 'hints' | 'invocation' | 'service'>;

/** A protection that new clusters have, and older ones may lack. */
interface Protection {
  /** A shell command that succeeds on a node that has it. */
  readonly test: string;
  /** Completes the sentence "On these nodes, …". */
  readonly risk: string;
  /** The sentence with a step that must precede the new image. */
  readonly preparation?: string;
}

const denyRolePath = '/usr/lib/moult/deny-role';

/** The risks of an image that lacks a file of today's recipe, by the file's path. */
const imageRisks: Readonly<Record<string, string>> = {
  '/usr/lib/moult/run-as':
    "the image's scripts run as root on input that the service's user controls, so that user may be able to become root",
  [denyRolePath]: "a service's user can use the node's IAM role, which reads the secrets of all nodes",
  [updatesRecord]: 'the image was built without the security updates of its base image',
};

/** The script tests a few files, so this mainly allows for the SSH login (ms). */
const deadlineMs = 15_000;

/** A cluster's stack, and the nodes whose members respond. */
export interface Running {
  readonly stack: ClusterDescription | null;
  readonly nodes: readonly string[];
}

/** Warns of the protections that the nodes of a defined cluster lack. */
export async function readMissingProtections(
  { hints, invocation, service }: Cluster,
  session: MemberSession,
  running: Running,
): Promise<readonly string[]> {
  // `status` reads too little of the definition to have its recipe or its pin.
  const images = await invocation.services.find(({ name }) => name === service.name)?.images?.();
  if (images === undefined) return [];
  const protections = [
    ...listImageProtections(listRecipePaths(images)),
    ...listServiceProtections(service, session),
  ];
  const remedy = `rebuild the image unless you already have, and apply it, which replaces every node: ${hints.other('build', '--refresh').text}`;
  return describeMissing(session, running, protections, remedy);
}

/** Warns of the protections that the nodes of a ready-made release lack. A release has no recipe, so only those of all images count. */
export function readMissingReleaseProtections(
  session: MemberSession,
  running: Running,
): Promise<readonly string[]> {
  const { release, hints } = session;
  const protections = [
    ...listImageProtections([denyRolePath, updatesRecord]),
    ...listServiceProtections(release.service, session),
  ];
  const commands = [hints.build?.(release.image) ?? [], hints.other('upgrade')].flat();
  const remedy = `rebuild the image and upgrade to it, which replaces every node: ${commands.map(({ text }) => text).join(' && ')}`;
  return describeMissing(session, running, protections, remedy);
}

/** It asks the nodes, because the lock file may already pin another image. A node that does not respond is left out. */
async function describeMissing(
  session: MemberSession,
  { stack, nodes }: Running,
  protections: readonly Protection[],
  remedy: string,
): Promise<readonly string[]> {
  if (stack === null) return [];
  let lacking: readonly (readonly string[])[];
  try {
    lacking = await findLackingNodes(session, { stack, nodes }, protections);
  } catch (error) {
    return [`cannot check the guest scripts of the nodes: ${errorMessage(error)}`];
  }
  const warnings = protections.flatMap(({ risk, preparation }, at) => {
    const affected = lacking[at] ?? [];
    if (affected.length === 0) return [];
    return [[`On ${affected.join(', ')}, ${risk}.`, preparation ?? []].flat().join(' ')];
  });
  return warnings.length === 0 ? [] : [...warnings, `To protect these nodes, ${remedy}`];
}

/** Only the files of the service's own recipe count. For example, scripts that touch no file of the service's user need no `run-as`. */
function listRecipePaths(images: ServiceImages): readonly string[] {
  const { files = [], installsUpdates } = images.image({
    version: images.defaultVersion,
    architecture: 'x86_64',
    settings: {},
  });
  return [...files.map(({ to }) => to), ...(installsUpdates === true ? [updatesRecord] : [])];
}

function listImageProtections(paths: readonly string[]): readonly Protection[] {
  return Object.entries(imageRisks)
    .filter(([path]) => paths.includes(path))
    .map(([path, risk]) => ({ test: `[ -e ${path} ]`, risk }));
}

function listServiceProtections(service: Cluster['service'], session: AccountSession): readonly Protection[] {
  return (service.provisioning?.protections ?? []).map(({ test, risk, condition, secret }) => {
    const name = `${secretsOf(session).nodes.path}/${secret.name}`;
    const store = formatAwsCommand(
      session.config.region,
      `ssm put-parameter --overwrite --type SecureString --name ${name} --value ${secret.value}`,
    );
    return { test, risk, preparation: `${condition}, first run: ${store}` };
  });
}

/** Returns the nodes that lack each protection. */
async function findLackingNodes(
  session: MemberSession,
  { stack, nodes }: { readonly stack: ClusterDescription; readonly nodes: readonly string[] },
  protections: readonly Protection[],
): Promise<readonly (readonly string[])[]> {
  await using opened = await openObservedCluster(session, stack);
  const text = protections
    .map(({ test }) => `if ${test}; then echo present; else echo absent; fi`)
    .join('\n');
  const results = await Promise.all(
    nodes.map(async (node) => opened.reach.run?.(node, { text, deadlineMs }).catch(() => undefined)),
  );
  return protections.map((_, at) =>
    nodes.filter((__, index) => results[index]?.stdout.split('\n')[at] === 'absent'),
  );
}
