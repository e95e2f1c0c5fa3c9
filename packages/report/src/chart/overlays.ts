import type { RunReport } from '../model/report.js';
import type { Mark } from '../model/timeline.js';
import { html, type Markup } from '../markup.js';
import { duration, sinceStart } from '../words.js';
import { at, extent, type Frame, textWidth } from './frame.js';

/** Draws the notable write pauses as bands over the cluster and traffic tracks. */
export function gapBands(
  report: RunReport,
  frame: Frame,
  [top, bottom]: readonly [number, number],
): readonly Markup[] {
  const { traffic } = report;
  if (traffic === null) return [];
  // Draw only write pauses of at least four write intervals and a third of the longest pause. Shorter ones would only distract.
  const least = Math.max(4 * traffic.everyMs, (traffic.gaps[0]?.ms ?? 0) / 3);
  return traffic.gaps
    .filter(({ ms }) => ms >= least)
    .map((gap, index) => {
      const { x, width } = extent(frame, gap, 2);
      const [during] = gap.during;
      const says = `No acknowledged write for ${duration(gap.ms)} from ${sinceStart(report, gap.from)}${during === undefined ? '' : `, during ${during.name}`}`;
      const text = `gap ${duration(gap.ms)}`;
      // Put the label on the side of the band that has room.
      const left = x + width + textWidth(text) + 6 > frame.right;
      const label =
        index === 0
          ? html`<text
              x="${at(left ? x - 4 : x + width + 4)}"
              y="${at(bottom - 6)}"
              text-anchor="${left ? 'end' : 'start'}"
              >${text}</text
            >`
          : null;
      return html`<g class="gap${gap.ms > traffic.maxGapMs ? ' exceeded' : ''}"
        ><title>${says}</title
        ><rect x="${at(x)}" y="${at(top)}" width="${at(width)}" height="${at(bottom - top)}" />${label}</g
      > `;
    });
}

/** The height of the row of numbered marks. */
export const markRow = 22;

/** Draws each mark as a numbered circle with a line through all tracks. The numbers match the table's. */
export function markLines(
  report: RunReport,
  frame: Frame,
  [top, bottom]: readonly [number, number],
): readonly Markup[] {
  return report.timeline.marks.map((mark, index) => {
    const x = at(frame.x(mark.at));
    return html`<g class="mark ${mark.kind}" data-mark="${mark.kind}">
      <title>${describeMark(report, mark)}</title>
      <line x1="${x}" x2="${x}" y1="${at(top + 18)}" y2="${at(bottom)}" /><circle
        cx="${x}"
        cy="${at(top + 9)}"
        r="8.5"
      />
      <text x="${x}" y="${at(top + 13)}" text-anchor="middle">${index + 1}</text></g
    > `;
  });
}

/** Describes a mark in text. */
export function describeMark(report: RunReport, { at: instant, node, says }: Mark): string {
  return `${sinceStart(report, instant)} ${node === null ? '' : `${node}: `}${says}`;
}
