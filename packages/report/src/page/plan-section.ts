import type { RunReport } from '../model/report.js';
import { html } from '../markup.js';
import type { Section } from './section.js';
import { table } from './table.js';
import { describePlace, duration, short, describeIntent } from '../words.js';

/** The section with the approved plan: the order of the nodes with its reasons, cautions and settings. */
export function planSection({ plan }: RunReport): Section {
  const head = ['Position', 'Node', 'Role', 'Reason'];
  const rows = plan.moves.map(({ node, place, because, canary, wave }, index) => [
    wave === undefined ? String(index + 1) : `wave ${wave}`,
    node,
    `${describePlace(place)}${canary ? ', canary' : ''}`,
    because,
  ]);
  const settings = Object.entries(plan.settings).map(([name, value]) => [
    html`<code>${name}</code>`,
    settingOf(name, value),
  ]);
  return {
    id: 'plan',
    title: 'Plan',
    content: [
      html`<p>Plan <code title="${plan.hash}">${short(plan.hash)}</code>: ${describeGoal(plan)}.</p>`,
      table({
        caption: `Order of ${plan.strategy === 'restart' ? 'restart' : 'replacement'}, with reasons`,
        head,
        rows,
      }),
      ...plan.skipped.map(({ node, because }) => html`<p>${node} was skipped: ${because}.</p>`),
      ...plan.cautions.map((caution) => html`<p class="caution">Caution: ${caution}</p>`),
      html`<details>
        <summary>Settings</summary>
        ${table({
          caption: 'Settings of the plan',
          head: ['Setting', 'Value'],
          rows: settings,
        })}
      </details>`,
    ],
  };
}

function describeGoal({ intent, service, serviceVersion, strategy }: RunReport['plan']): string {
  if (strategy === 'restart') return `restart of ${service} ${serviceVersion} in place`;
  return `${describeIntent(intent)} to ${service} ${serviceVersion} by ${strategy}`;
}

function settingOf(name: string, value: string | number): string {
  const isTime = typeof value === 'number' && (name.endsWith('Ms') || name.startsWith('deadline '));
  return isTime ? duration(value) : String(value);
}
