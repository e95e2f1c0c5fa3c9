import { splitAbsences } from '../absences.js';
import { type Headline, headlineOf } from '../headline.js';
import { findResolution } from '../model/observed.js';
import { hasTerms } from '../model/quorum.js';
import type { RunReport } from '../model/report.js';
import { html, type Markup } from '../markup.js';
import { duration, plural } from '../words.js';

interface Tile {
  readonly name: string;
  readonly value: string;
  readonly note: string;
  readonly tone: 'good' | 'bad' | 'plain';
}

/** The tiles with the main figures, below the verdict. */
export function keyFigures(report: RunReport): Markup {
  const headline = headlineOf(report);
  const { nodeOut, load } = headline;
  const tiles: readonly Tile[] = [
    lostWrites(headline),
    ...writePause(report, headline),
    ...(load === null ? [] : [{ name: 'Heavy load', ...load, tone: 'plain' } as const]),
    ...testWriteGap(report),
    ...(nodeOut === null
      ? []
      : [{ name: 'Longest time a node was out', ...nodeOut, tone: 'plain' } as const]),
    ...quorum(report),
    ...latency(report),
    ...checks(report),
  ];
  return html`<dl class="tiles">
    ${tiles.map(
      ({ name, value, note, tone }) =>
        html`<div class="tile ${tone}">
          <dt>${name}</dt>
          <dd><strong>${value}</strong> <span>${note}</span></dd>
        </div>`,
    )}
  </dl> `;
}

const lostTones = { none: 'good', 'check-failed': 'bad', unknown: 'plain' } as const;

function lostWrites({ lostWrites: { kind, value, note } }: Headline): Tile {
  return { name: 'Acknowledged writes lost', value, note, tone: lostTones[kind] };
}

function writePause({ traffic, verdict }: RunReport, { writePause: pause }: Headline): readonly Tile[] {
  if (traffic === null || pause === null) return [];
  const { kind } = traffic.verdict;
  // A write pause over its limit gets a neutral colour unless the run failed.
  const isBad = kind === 'exceeded' && verdict.kind === 'failed';
  const tone = kind === 'within' ? 'good' : isBad ? 'bad' : 'plain';
  return [{ name: 'Longest write pause', ...pause, tone }];
}

function testWriteGap({ observed }: RunReport): readonly Tile[] {
  const [longest] = [...(observed?.testWrites ?? [])].sort((a, b) => b.longestGapMs - a.longestGapMs);
  if (longest === undefined) return [];
  const resolutionMs = findResolution(observed);
  const note =
    resolutionMs > 0
      ? `a pause below ${duration(resolutionMs)} can be missed`
      : `includes ${duration(longest.ownDelayMs)} of the operator’s delay`;
  return [{ name: 'Longest gap in test writes', value: duration(longest.longestGapMs), note, tone: 'plain' }];
}

function latency({ traffic }: RunReport): readonly Tile[] {
  if (traffic?.latency == null) return [];
  const { p50, p99 } = traffic.latency;
  const note = `99th percentile ${duration(p99)}`;
  return [{ name: 'Median write latency', value: duration(p50), note, tone: 'plain' }];
}

function quorum({ quorum: seen, timeline }: RunReport): readonly Tile[] {
  if (seen === null) return [];
  const { takenDown, late } = splitAbsences(seen, timeline);
  const terms = hasTerms(seen) ? `, ${plural(seen.termIncrements, 'new term')}` : '';
  const elections = `${plural(seen.leaderChanges, 'leader change')}${terms}`;
  const [members, note] = seen.leaderless === true ? ['Nodes', ''] : ['Voters', elections];
  const down: Tile = {
    name: `${members} taken down at once`,
    value: `${takenDown} of ${seen.members}`,
    note,
    tone: 'plain',
  };
  if (late.length === 0) return [down];
  return [
    down,
    { name: 'Members late or unavailable', value: `${late.length}`, note: late.join(', '), tone: 'plain' },
  ];
}

function checks({ checks: all }: RunReport): readonly Tile[] {
  const held = all.filter((check) => check.held === 'yes').length;
  const broken = all.filter((check) => check.held === 'no').length;
  return [
    {
      name: 'Checks passed',
      value: `${held} of ${all.length}`,
      note: broken > 0 ? `${broken} failed` : held < all.length ? 'the rest is undecided' : '',
      tone: broken > 0 ? 'bad' : held === all.length && held > 0 ? 'good' : 'plain',
    },
  ];
}
