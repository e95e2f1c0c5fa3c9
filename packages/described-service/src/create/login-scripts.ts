import { quoteForShell, reasonOf, runOnNode } from '@moult/member-probe/internal';
import { type ClusterConnection, redactLog } from '@moult/service';
import { markers, runScriptProgram, scriptFolder, volumeFolder } from './node-files.js';

/** The limit of one script (s), which may start a JVM for each of a dozen changes. */
const scriptSeconds = 300;

/** The limit of the query of a node's files (ms). */
const surveyMs = 20_000;

/** With this exit code, `issue` rejects a request. Any failing command of a script may exit with 1 or 2. */
const refusalExitCode = 3;

/** The nodes of a cluster, by whether their image has the scripts of `create.applications`. */
export interface LoginSurvey {
  /** Those whose member is running come first. */
  readonly offering: readonly string[];
  readonly outdated: readonly string[];
  readonly unreachable: readonly { readonly node: string; readonly because: string }[];
  /** Whether an image with those scripts has founded the cluster. */
  readonly isFoundedWithoutShared: boolean;
}

/** One call of a script under `create.applications`. */
export interface LoginCall {
  readonly script: 'issue' | 'list' | 'revoke';
  /** They appear in the node's process list, so they must hold no secret. */
  readonly variables?: Readonly<Record<string, string>>;
  readonly password?: string;
}

/** The standard output of a script, or its reason for rejecting the request. */
export type LoginCallResult =
  | { readonly kind: 'done'; readonly output: string }
  | { readonly kind: 'refused'; readonly because: string };

/** Queries every node. A node that cannot be queried is reported, and causes no rejection. */
export async function surveyNodes(service: string, reach: ClusterConnection): Promise<LoginSurvey> {
  const script = `[ ! -e ${scriptFolder}/create.applications.issue ] || echo offering
[ ! -e ${volumeFolder}/${markers.withoutSharedLogin} ] || echo without-shared
! systemctl -q is-active ${quoteForShell(service)} || echo running`;
  const results = await Promise.all(
    reach.nodes.map((node) =>
      runOnNode(reach, node, script, surveyMs).then(
        (output) => ({ node, facts: output.split('\n') }),
        (error: unknown) => ({ node, because: reasonOf(error) }),
      ),
    ),
  );
  const answers = results.filter((result) => 'facts' in result);
  const rank = ({ facts }: (typeof answers)[number]): number => (facts.includes('running') ? 0 : 1);
  return {
    offering: answers
      .filter(({ facts }) => facts.includes('offering'))
      .toSorted((one, other) => rank(one) - rank(other))
      .map(({ node }) => node),
    outdated: answers.filter(({ facts }) => !facts.includes('offering')).map(({ node }) => node),
    unreachable: results.filter((result) => 'because' in result),
    isFoundedWithoutShared: answers.some(({ facts }) => facts.includes('without-shared')),
  };
}

/** Runs a script on one node after another, until it succeeds or refuses. Rejects if it fails on all of them. */
export async function runLoginScript(
  service: string,
  reach: ClusterConnection,
  nodes: readonly string[],
  call: LoginCall,
): Promise<LoginCallResult> {
  // Safety rule: a script's output may contain secrets.
  const secrets = [...(await reach.secrets()).values(), call.password ?? ''];
  const failures: string[] = [];
  for (const node of nodes) {
    try {
      const { code, output, stderr } = await runOnce(reach, node, buildScriptText(service, call));
      if (code === 0) return { kind: 'done', output };
      const lastLines = (stderr.trim() || output.trim()).split('\n').slice(-3).join(' ');
      const because = redactLog(lastLines, secrets, 500);
      if (code === refusalExitCode && call.script === 'issue') return { kind: 'refused', because };
      failures.push(`${node}: exit code ${String(code)}: ${because}`);
    } catch (error) {
      failures.push(`${node}: ${redactLog(reasonOf(error), secrets)}`);
    }
  }
  throw new Error(`create.applications.${call.script} failed on every node. ${failures.join('; ')}`);
}

/** Safety rule: the password goes to standard input. `printf` is built into the shell, so it appears in no process list. */
function buildScriptText(service: string, { script, variables = {}, password = '' }: LoginCall): string {
  const words = [
    '/usr/lib/moult/run-as',
    service,
    'env',
    ...Object.entries(variables).map(([name, value]) => `${name}=${value}`),
    'timeout',
    String(scriptSeconds),
    runScriptProgram,
    `applications.${script}`,
  ];
  return `printf %s ${quoteForShell(password)} | ${words.map(quoteForShell).join(' ')}\n`;
}

/** The output is streamed, because a result has only its end, and a revocation must see every login. */
async function runOnce(
  { run }: ClusterConnection,
  node: string,
  text: string,
): Promise<{ readonly code: number; readonly output: string; readonly stderr: string }> {
  if (run === undefined) throw new Error('the connection cannot run scripts');
  const chunks: Uint8Array[] = [];
  const { code, stderr } = await run(node, {
    text,
    deadlineMs: (scriptSeconds + 10) * 1000,
    onOutput: (bytes) => Promise.resolve(void chunks.push(bytes)),
  });
  return { code, output: Buffer.concat(chunks).toString(), stderr };
}
