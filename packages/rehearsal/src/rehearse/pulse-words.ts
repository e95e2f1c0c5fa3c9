import { secondsText } from '@moult/rolling-upgrade/internal';
import type { QuorumAnswer } from '@moult/service';
import type { Voters } from '../scenario/scenario.js';
import { type LiveStatus, rateMs } from '../watch/live-status.js';

/** A member's response is stale after this time (ms). */
const freshMs = 1_000;

/** The current voters and leader, according to the members' own recent responses. `everyMs` is the interval between samples. */
export function votersBy(live: () => LiveStatus, now: () => number, everyMs = 0): Voters {
  const fresh = (): readonly (readonly [string, QuorumAnswer])[] => {
    const since = now() - Math.max(freshMs, 2 * everyMs);
    return [...live().said].flatMap(([node, { at, answer }]) =>
      answer === null || at < since || answer.role === 'learner' ? [] : [[node, answer] as const],
    );
  };
  const voting = (): readonly string[] => fresh().map(([node]) => node);
  const leader = (): string | null => fresh().find(([node, answer]) => answer.leader === node)?.[0] ?? null;
  return Object.assign(voting, { leader });
}

/** The terminal's status lines: each member's role, the term, and the write rate. Pure. */
export function statusLines(
  live: LiveStatus,
  nodes: readonly string[],
  replaced: ReadonlySet<string>,
): readonly string[] {
  const words = nodes.map((node) => nodeStatus(live, node, replaced));
  const rate = live.acknowledged / (rateMs / 1000);
  const gap = live.last === null ? 'none yet' : secondsText(live.at - live.last);
  return [
    `           ${words.join('   ')}   ${termStatus(live)}`,
    `           writes ${rate.toFixed(0)}/s   no acknowledged write for ${gap}, at most ${secondsText(live.longestMs)} so far`,
  ];
}

function nodeStatus({ said }: LiveStatus, node: string, replaced: ReadonlySet<string>): string {
  const answer = said.get(node)?.answer ?? null;
  const is = answer === null ? 'unreachable' : answer.leader === node ? 'leader' : answer.role;
  return `${node} ${is}${replaced.has(node) ? ' (being replaced)' : ''}`;
}

function termStatus({ said }: LiveStatus): string {
  if ([...said.values()].some(({ answer }) => answer !== null && answer.term === undefined)) return '';
  const terms = [...said.values()].map(({ answer }) => answer?.term ?? 0);
  const term = Math.max(0, ...terms);
  return term === 0 ? 'term unknown' : `term ${String(term)}`;
}
