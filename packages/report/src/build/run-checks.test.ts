import type { Entry, Fact } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { runReportSchema } from '../model/report.js';
import { renderHtml } from '../page/render-html.js';
import { exampleParts } from '../test-support/example.js';
import { reportOf } from './report-of.js';

const parts = await exampleParts();

test('a run without checks has neither the key nor the section', () => {
  const report = reportOf(parts);
  expect(Object.keys(report)).not.toContain('runChecks');
  expect(renderHtml(report)).not.toContain('between-nodes');
});

test("the results of checks are listed, and a hook's output stays text", () => {
  const facts: Fact[] = [
    { kind: 'checked', check: { name: 'hook chat', at: 'run-start' }, result: 'failed', says: '<script>' },
    {
      kind: 'paused',
      because: 'approval (after-node kv-1): declined',
      check: { name: 'approval', at: 'after-node', node: 'kv-1' },
    },
    { kind: 'paused', because: 'by an operator' },
  ];
  const [first, ...rest] = parts.entries as [Entry, ...Entry[]];
  const report = reportOf({
    ...parts,
    entries: [first, ...facts.map((fact) => ({ ...first, fact })), ...rest],
  });
  expect(runReportSchema.parse(report).runChecks).toEqual([
    { at: first.at, name: 'hook chat', point: 'run-start', node: null, result: 'failed', says: '<script>' },
    { at: first.at, name: 'approval', point: 'after-node', node: 'kv-1', result: 'paused', says: 'declined' },
  ]);
  expect(renderHtml(report)).toMatch(/id="between-nodes"[^]*&lt;script&gt;[^]*after-node[^]*kv-1/);
});
