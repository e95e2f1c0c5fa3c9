import type { MemberAnswer } from '@moult/rolling-upgrade';
import type { MemberProblem, MemberSilence, ObservedService } from '@moult/rolling-upgrade/internal';
import { silenceOf } from '../ask/errors.js';
import { linkedSignal } from '../ask/linked-signal.js';
import { awaitUnlessAborted } from '../ask/until-aborted.js';
import type { MemberHealth, MemberNumbers } from '../health/health.js';
import { type Answered, reportOf } from '../health/judge-report.js';
import { requeryLagging } from '../health/requery-lagging.js';
import type { Observer, QueriedMember } from './operations.js';
import type { DriverContext } from './options.js';

type Context<Client> = Pick<DriverContext<Client>, 'callMs' | 'connect' | 'now' | 'questionMs'>;

/**
 * Queries all nodes in parallel and reports each one. An unreachable member is reported as `silent`, never omitted or
 * taken for healthy on its peers' word.
 */
export async function observe<Client, Facts extends Answered, Sentinels>(
  context: Context<Client>,
  observer: Observer<Client, Facts, Sentinels>,
  nodes: readonly string[],
  maxLag?: number,
): Promise<ObservedService> {
  const query = (node: string): Promise<QueriedMember<Client, Facts, Sentinels>> =>
    queryNode(context, observer, node);
  const members = await requeryLagging(
    await Promise.all(nodes.map(query)),
    (member) => ('sentinels' in member ? (observer.positionOf?.(member.answer) ?? null) : null),
    ({ label }) => query(label),
    { maxLag },
  );
  const at = Math.min(context.now(), ...members.map((member) => member.at));
  const { answerOf, listProblemsOfAbsent, ...cluster } = await observer.assess({ at, members });
  const explainSilence = (node: string, silence: MemberSilence): MemberSilence => {
    const problems = listProblemsOfAbsent?.(node) ?? [];
    return problems.length === 0 ? silence : { ...silence, problems };
  };
  return {
    members: members.map((member, index) => ({
      node: member.label,
      at: member.at,
      answer: 'sentinels' in member ? answerOf(member, index) : explainSilence(member.label, member.answer),
    })),
    ...cluster,
  };
}

async function queryNode<Client, Facts extends Answered, Sentinels>(
  context: Context<Client>,
  observer: Observer<Client, Facts, Sentinels>,
  label: string,
): Promise<QueriedMember<Client, Facts, Sentinels>> {
  const began = context.now();
  const { signal, release } = linkedSignal(undefined, context.callMs);
  try {
    // Locating the instance and opening SSH are not the member's work, so its deadline starts afterwards. `connect` is not cut off, because
    // a slow tunnel's own error is more useful than a timeout.
    return await queryMember(context, observer, label, await context.connect(label, signal));
  } catch (error) {
    return { label, at: began, answer: silenceOf(error), client: null };
  } finally {
    release();
  }
}

async function queryMember<Client, Facts extends Answered, Sentinels>(
  { now, questionMs }: Context<Client>,
  observer: Observer<Client, Facts, Sentinels>,
  label: string,
  client: Client,
): Promise<QueriedMember<Client, Facts, Sentinels>> {
  const { signal, release } = linkedSignal(undefined, questionMs);
  const limits = { signal, deadlineMs: questionMs };
  try {
    const queries = Promise.all([
      reportOf(label, { now, signal }, () => observer.status(client, limits)),
      observer.readSentinels(client, limits),
    ]);
    const [{ at, answer }, sentinels] = await awaitUnlessAborted(queries, signal);
    if (answer.kind === 'silent') return { label, at, answer, client: null };
    const name = observer.nameOf(answer);
    if (name === label) return { label, at, answer, client, sentinels };
    // The tunnel leads to the wrong instance, so nothing is known about this node.
    return { label, at, answer: { kind: 'silent', because: `${name} answers at its address` }, client: null };
  } finally {
    release();
  }
}

/** Builds a member's report for the engine from its health and the evidence about its data. */
export function memberAnswer(
  health: MemberHealth<unknown, MemberNumbers> | undefined,
  evidence: Pick<MemberAnswer, 'sentinel' | 'digest'> &
    Partial<Pick<MemberAnswer, 'member' | 'mayLead' | 'keepsOtherData' | 'appliedIndex' | 'nonVoters'>>,
  problems: readonly MemberProblem[] = [],
): MemberAnswer | MemberSilence {
  if (!health?.numbers) return { kind: 'silent', because: 'its answer came too late' };
  const { version, term, leader, voters, appliedIndex } = health.numbers;
  const healthy = health.kind === 'healthy';
  return {
    kind: 'answered',
    healthy,
    version,
    term,
    leader,
    voters,
    appliedIndex,
    ...evidence,
    ...(problems.length > 0 && { problems }),
  };
}

/**
 * Whether a member has all of the cluster's sentinels, given the state of each on that member. `unread`: the member is behind, or the
 * cluster's list could not be read (null).
 */
export function sentinelState(
  each: readonly ('readable' | 'behind' | 'missing' | 'different')[] | null,
): MemberAnswer['sentinel'] {
  if (each === null) return 'unread';
  if (each.length === 0 || each.includes('missing') || each.includes('different')) return 'missing';
  return each.includes('behind') ? 'unread' : 'readable';
}
