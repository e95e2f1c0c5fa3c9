import { expect, test } from 'vitest';
import { timelineSchema } from '../model/timeline.js';
import { renderHtml } from '../page/render-html.js';
import { exampleParts } from '../test-support/example.js';
import { reportOf } from './report-of.js';

test('Terraform’s calls surround the run in the cluster’s lane, and the chart names them', async () => {
  const parts = await exampleParts();
  const { from, to } = reportOf(parts).window;
  const terraformCalls = [
    { command: 'apply', from: from - 600_000, to: from, outcome: 'succeeded' },
    { command: 'plan', from: to, to: to + 5_000, outcome: 'failed' },
  ] as const;
  const report = reportOf({ ...parts, terraformCalls });
  const spans = timelineSchema.parse(report.timeline).lanes.find(({ node }) => node === null)?.spans ?? [];
  expect([spans.at(0), spans.at(-1)]).toMatchObject([
    { step: 'terraform apply', state: 'passed' },
    { step: 'terraform plan', state: 'halted' },
  ]);
  expect(report.window).toEqual({ from: from - 600_000, to: to + 5_000 });
  expect(renderHtml(report)).toContain('>Terraform</text>');
});
