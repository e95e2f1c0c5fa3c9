import { html, type Markup } from '../markup.js';
import type { RunReport } from '../model/report.js';
import type { Phase } from '../model/timeline.js';
import { memberWords } from '../words.js';

/** The CSS classes of a swatch, and its label. */
type Item = readonly [classes: string, label: string];

/** The legend's entries, each for the replacement phases that share a colour in the chart. A bar's label or tooltip names its exact phase. */
const stages: readonly (readonly [phases: readonly [Phase, ...Phase[]], label: string])[] = [
  [['boot', 'test'], 'boot and test'],
  [['fence', 'move'], 'fence, move volume and address'],
  [['start', 'catch-up'], 'start and catch up'],
  [['bake'], 'bake time'],
  [['prepare', 'retire', 'cluster'], 'other steps'],
];

/** The labels of the phase `fence` for the strategies that move nothing. */
const withoutMove: Partial<Record<RunReport['plan']['strategy'], string>> = {
  restart: 'stop, and any snapshot and script',
  group: 'remove a member',
};

const writes: readonly Item[] = [
  ['rate acknowledged', 'acknowledged'],
  ['rate unknown', 'outcome unknown'],
  ['rate failed', 'failed'],
  ['gap', 'write pause (gap)'],
];

/** The colours of the timeline: one row for the nodes' lanes and one for the writes. */
export function legend({ timeline, quorum, traffic, plan }: RunReport): Markup {
  const used = new Set(timeline.lanes.flatMap(({ spans }) => spans.map(({ phase }) => phase)));
  const lanes = stages
    .filter(([phases]) => phases.some((phase) => used.has(phase)))
    .map(([[phase], label]): Item => [
      `span ${phase}`,
      phase === 'fence' ? (withoutMove[plan.strategy] ?? label) : label,
    ]);
  if (quorum !== null) lanes.push(['out', memberWords({ quorum }).out]);
  return html`${row('Nodes', lanes)}${row('Writes', traffic === null ? [] : writes)}`;
}

function row(name: string, items: readonly Item[]): Markup | null {
  if (items.length === 0) return null;
  return html`<ul class="legend" aria-label="Legend: ${name}">
    <li class="of">${name}</li>
    ${items.map(
      ([classes, label]) =>
        html`<li>
          <svg viewBox="0 0 14 14" width="14" height="14" aria-hidden="true">
            <g class="${classes}"><rect class="${classes}" width="14" height="14" /></g>
          </svg>
          ${label}
        </li>`,
    )}
  </ul>`;
}
