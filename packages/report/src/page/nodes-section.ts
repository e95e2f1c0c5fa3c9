import type { BeforeAfter, NodeRow } from '../model/node-row.js';
import type { RunReport } from '../model/report.js';
import { type Content, html } from '../markup.js';
import type { Section } from './section.js';
import { table } from './table.js';
import { describePlace, duration, unknown } from '../words.js';

/** Two tables with a row per node: its identity before and after, and the cost of its replacement. */
export function nodesSection({ nodes, plan, quorum }: RunReport): Section {
  const hasLeader = quorum?.leaderless !== true && plan.moves.every(({ place }) => place !== 'replica');
  // A group's successor has a volume, an address and an id of its own.
  const kept = plan.strategy === 'group' ? moved : same;
  const identity = table({
    caption: 'Every node, before and after',
    head: ['Node', 'Zone', 'Instance', 'Volume', 'Address', 'Node id', 'Version'],
    rows: nodes.map((node) => [
      whole(node.node),
      whole(node.zone),
      moved(node.instance),
      kept(node.volume),
      kept(node.address),
      kept(node.nodeId, long),
      moved(node.version),
    ]),
  });
  const isRestart = plan.strategy === 'restart';
  const cost = table({
    caption: isRestart ? 'The restart of each node' : 'The replacement of each node',
    head: [
      'Node',
      'Role before',
      isRestart ? 'Restarted in' : 'Replaced in',
      ...(hasLeader ? ['Not a voter for', 'New terms', 'Leader changes'] : ['Unreachable for']),
    ],
    rows: nodes.map((node) => [
      whole(node.node),
      describePlace(plan.moves.find((move) => move.node === node.node)?.place ?? '–'),
      replaced(node),
      node.outMs === null ? 'not sampled' : duration(node.outMs),
      ...(hasLeader ? [node.termIncrements ?? unsampled(node), node.leaderChanges ?? unsampled(node)] : []),
    ]),
    figures: [2, 3, 4, 5],
  });
  const hasExtraTerms = nodes.some(
    ({ node, termIncrements }) => (termIncrements ?? 0) > plannedTerms(plan, node),
  );
  return { id: 'nodes', title: 'Nodes', content: [identity, cost, hasExtraTerms ? extraTerms : null] };
}

const extraTerms = html`<p>
  There were more terms than the one that replacing the leader needs: an election was repeated, or leadership
  moved at another time. Terms affect the verdict only if they are listed under Checks.
</p>`;

function replaced({ replacedMs }: NodeRow): string {
  return replacedMs === null ? 'not replaced' : duration(replacedMs);
}

/** The number of new election terms expected while a node is replaced: one for the leader, and none for any other node. */
function plannedTerms({ moves }: RunReport['plan'], node: string): number {
  return moves.some((move) => move.node === node && move.place === 'leader') ? 1 : 0;
}

/** The placeholder for a missing count: the node was not sampled, or was not replaced. */
function unsampled({ outMs }: NodeRow): string {
  return outMs === null ? 'not sampled' : '–';
}

/** Formats a value that is expected to change. */
function moved({ before, after }: BeforeAfter, show = code): Content {
  if (before === after) return show(after);
  return html`${show(before)} → ${show(after)}`;
}

/** Formats a value that must not change, and highlights a difference. */
function same({ before, after }: BeforeAfter, show = code): Content {
  if (before !== null && after !== null && before !== after) {
    return html`<span class="held no">✗ ${show(before)} → ${show(after)}</span>`;
  }
  return show(after ?? before);
}

function code(text: string | null): Content {
  return text === null ? unknown : html`<code class="whole">${text}</code>`;
}

/** Formats a long id, which may wrap at its hyphens so that the table fits the page. */
function long(text: string | null): Content {
  return text === null ? unknown : html`<code>${text}</code>`;
}

/** Formats a name that must not wrap at its hyphens. */
function whole(name: string): Content {
  return html`<span class="whole">${name}</span>`;
}
