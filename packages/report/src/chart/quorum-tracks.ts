import { hasTerms, type LeaderTerm, type ObservedQuorum } from '../model/quorum.js';
import type { RunReport } from '../model/report.js';
import { html, type Markup } from '../markup.js';
import { duration, memberWords, sinceStart } from '../words.js';
import { at, extent, type Frame, textWidth, type Track } from './frame.js';

const termHeight = 22;
const votersHeight = 30;

/** The tracks for leader and term, and for the number of voters. Empty without samples. */
export function quorumTracks(report: RunReport, frame: Frame): readonly Track[] {
  const { quorum } = report;
  if (quorum === null) return [];
  const tracks = [
    {
      label: hasTerms(quorum) ? 'leader, term' : 'leader',
      note: `${hasTerms(quorum) ? quorum.termIncrements : quorum.leaderChanges} new`,
      height: termHeight + 12,
      drawn: html`<g data-track="leader"
        >${quorum.reigns.map((leaderTerm, index) => drawLeaderTerm(report, frame, leaderTerm, index))}</g
      >`,
    },
    {
      label: memberWords(report).present,
      note: `fewest ${quorum.fewestVoters.voters} of ${quorum.members}`,
      height: votersHeight + 6,
      drawn: drawVoters(report, frame, quorum),
    },
  ];
  return quorum.leaderless === true ? tracks.slice(1) : tracks;
}

function drawLeaderTerm(report: RunReport, frame: Frame, leaderTerm: LeaderTerm, index: number): Markup {
  const { x, width } = extent(frame, leaderTerm);
  const who = leaderTerm.leader ?? 'no leader';
  const title = leaderTerm.term === 0 ? who : `${who}, term ${leaderTerm.term}`;
  const texts = leaderTerm.term === 0 ? [who] : [title, who, `${leaderTerm.term}`];
  const text = texts.find((one) => textWidth(one) + 6 <= width) ?? null;
  const kind = leaderTerm.leader === null ? 'none' : index % 2 === 0 ? 'even' : 'odd';
  const says = `${title}: ${sinceStart(report, leaderTerm.from)} to ${sinceStart(report, leaderTerm.to)} (${duration(leaderTerm.to - leaderTerm.from)})`;
  return html`<g class="reign ${kind}"
    ><title>${says}</title><rect x="${at(x)}" y="2" width="${at(width)}" height="${termHeight}" />${
      text === null ? null : html`<text x="${at(x + width / 2)}" y="17" text-anchor="middle">${text}</text>`
    }</g
  > `;
}

function drawVoters(report: RunReport, frame: Frame, { voters, members }: ObservedQuorum): Markup {
  return html`<g data-track="voters"
    >${voters.map((stretch) => {
      const { x, width } = extent(frame, stretch, 1);
      const height = (votersHeight * stretch.voters) / members;
      const says = `${stretch.voters} of ${members} ${memberWords(report).present} from ${sinceStart(report, stretch.from)} for ${duration(stretch.to - stretch.from)}`;
      return html`<rect
        class="voters ${stretch.voters < members ? 'few' : 'all'}"
        x="${at(x)}"
        y="${at(2 + votersHeight - height)}"
        width="${at(width)}"
        height="${at(height)}"
        ><title>${says}</title></rect
      >`;
    })}<line
      class="base"
      x1="${at(frame.left)}"
      x2="${at(frame.right)}"
      y1="${votersHeight + 2}"
      y2="${votersHeight + 2}"
  /></g>`;
}
