import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { warnOfMissingDenial } from '../../provisioned/stack/role-denial.js';
import { shellWord } from '../../messages/shell-word.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import type { Running } from './missing-protections.js';
import type { AccountSession, MemberSession } from '../../provisioned/session/cluster-session.js';

type Cluster = Pick<DefinedCluster, 'hints' | 'invocation' | 'service'>;

/**
 * Warns of the protections that an older cluster lacks outside its images: in its role, its workflows and its data. A check that fails is a
 * warning of its own, so this never rejects.
 */
export async function readMissingIsolation(
  cluster: Cluster,
  session: MemberSession,
  running: Running,
): Promise<readonly string[]> {
  const warnings = await Promise.all([
    readMissingDenial(session, cluster.hints.other('apply').text),
    readOutdatedWorkflows(cluster.invocation.folder),
    readMissingDataProtections(cluster, session, running),
  ]);
  return warnings.flat();
}

/** Warns if the nodes' role may read other clusters' parameters. `command` applies the denial. Never rejects. */
export function readMissingDenial(session: AccountSession, command: string): Promise<readonly string[]> {
  return attempt("the nodes' IAM role", warnOfMissingDenial(session, command));
}

/** Warns of the protections that a cluster's data lacks. Never rejects. */
export function readMissingDataProtections(
  cluster: Pick<Cluster, 'hints' | 'service'>,
  session: MemberSession,
  running: Running,
): Promise<readonly string[]> {
  return attempt("the protections in the cluster's data", checkData(cluster, session, running));
}

function attempt(subject: string, check: Promise<readonly string[]>): Promise<readonly string[]> {
  return check.catch((error: unknown) => [`cannot check ${subject}: ${errorMessage(error)}`]);
}

/** The files of `init --ci github`, and how to recognize one that lets every job use the same role. */
const outdatedFiles: Readonly<Record<string, (text: string) => boolean>> = {
  '.github/moult-trust-policy.json': (text) => /:(pull_request|environment:\*)"/.test(text),
  '.github/workflows/moult-cluster.yml': (text) => !/^ {4}environment:/m.test(text),
};

/** Warns if a project still has the workflows or the trust policy that an older Moult generated. Never rejects. */
export async function readOutdatedWorkflows(folder: string): Promise<readonly string[]> {
  const found = await Promise.all(
    Object.entries(outdatedFiles).map(async ([path, isOutdated]) => {
      const text = await readFile(join(folder, path), 'utf8').catch(() => null);
      return text !== null && isOutdated(text) ? [path] : [];
    }),
  );
  const paths = found.flat();
  if (paths.length === 0) return [];
  const remove =
    'git rm --ignore-unmatch .github/moult-trust-policy.json .github/workflows/moult{,-cluster,-apply,-backup}.yml';
  return [
    `According to ${paths.join(' and ')}, a pull request gets the operator's role and the SSH key of every environment. Generate the workflows again, and set up their roles and GitHub environments as their comments say: ${remove} && npx moult init --ci github`,
  ];
}

/** All members share the data, so one of them is queried. */
async function checkData(
  { service, hints }: Pick<Cluster, 'hints' | 'service'>,
  session: MemberSession,
  { stack, nodes: [node] }: Running,
): Promise<readonly string[]> {
  const protections = service.provisioning?.dataProtections ?? [];
  if (protections.length === 0 || stack === null || node === undefined) return [];
  await using opened = await openObservedCluster(session, stack);
  const states = await Promise.all(protections.map((one) => one.check(opened.reach, node)));
  return protections.flatMap(({ risk, command }, at) => {
    if (states[at] === 'present') return [];
    if (states[at] === 'unknown') return `cannot check on ${node} whether ${risk}`;
    const remedy =
      typeof command === 'string'
        ? hints.other('ssh', `${node} -- ${shellWord(command)}`)
        : hints.other(command.name, command.args);
    return `In this cluster, ${risk}. To prevent that, run: ${remedy.text}`;
  });
}
