import { describeMark } from '../chart/overlays.js';
import { timelineChart } from '../chart/chart.js';
import { phaseWord } from '../chart/phase-words.js';
import type { RunReport } from '../model/report.js';
import { html, type Markup } from '../markup.js';
import { legend } from './legend.js';
import type { Section } from './section.js';
import { table } from './table.js';
import { duration, sinceStart } from '../words.js';

/** The section with the chart, its legend and marks, and the same data as tables. */
export function timelineSection(report: RunReport): Section {
  return {
    id: 'timeline',
    title: 'Timeline',
    content: [
      html`<figure>
        ${legend(report)}
        <div class="scrolls" role="region" aria-label="Timeline" tabindex="0">${timelineChart(report)}</div>
        <figcaption>
          Time since the start, in minutes and seconds. Hover over an element for details.
        </figcaption>
      </figure>`,
      marks(report),
      html`<details>
        <summary>The timeline as a table</summary>
        ${lanesTable(report)}${leaderTermsTable(report)}
      </details>`,
    ],
  };
}

function marks(report: RunReport): Markup | null {
  const { marks: all } = report.timeline;
  if (all.length === 0) return null;
  return html`<h3 id="marks">Faults and interruptions</h3>
    <ol class="marks">
      ${all.map((mark) => html`<li>${describeMark(report, mark)}</li>`)}
    </ol>`;
}

function lanesTable(report: RunReport): Markup {
  const rows = report.timeline.lanes.flatMap(({ node, spans }) =>
    spans.map(({ phase, step, attempt, from, to, state, says }) => [
      node ?? 'cluster',
      attempt === 1 ? step : `${step}, attempt ${attempt}`,
      phaseWord(phase),
      sinceStart(report, from),
      duration(to - from),
      state,
      says,
    ]),
  );
  const head = ['Node', 'Step', 'Phase', 'Start', 'Took', 'Result', 'Evidence'];
  return table({ caption: 'Steps', head, rows, figures: [3, 4] });
}

function leaderTermsTable(report: RunReport): Markup | null {
  if (report.quorum === null || report.quorum.leaderless === true) return null;
  const rows = report.quorum.reigns.map(({ leader, term, from, to }) => [
    leader ?? 'no leader',
    term === 0 ? '–' : String(term),
    sinceStart(report, from),
    duration(to - from),
  ]);
  const head = ['Leader', 'Term', 'Start', 'Duration'];
  return table({ caption: 'Leaders and terms', head, rows, figures: [1, 2, 3] });
}
