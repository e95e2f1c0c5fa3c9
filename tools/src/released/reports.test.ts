import { judge, parseHistory } from '@moult/history-checker';
import { parseFinalReads } from '@moult/history-checker/internal';
import { diffReports, parseReport } from '@moult/report';
import { differences } from '@moult/report/internal';
import { describe, expect, test } from 'vitest';
import { fixture, releasedCommits } from './baseline.js';

describe.each(releasedCommits)('%s', (commit) => {
  test('its report is read without losing a field, and compared with itself', () => {
    const text = fixture(commit, 'report.json');
    const parsed = parseReport(text);
    if (parsed.kind !== 'report') throw new Error(parsed.because);
    const { report } = parsed;
    expect(report).toMatchObject(JSON.parse(text) as object);
    expect(report).toMatchObject({
      plan: { intent: 'upgrade', strategy: 'swap', nodes: 3 },
      changed: { release: { from: 'infra-v1' } },
      environment: { region: 'us-east-1' },
    });
    expect(report.nodes).toHaveLength(3);
    expect(report.timeline.lanes.flatMap(({ spans }) => spans).length).toBeGreaterThan(5);
    expect(differences(diffReports(report, report))).toEqual([]);
  });

  test('every operation of its history is read and judged', () => {
    const text = fixture(commit, 'history.jsonl');
    const parsed = parseHistory(text);
    if (parsed.kind !== 'history') throw new Error(JSON.stringify(parsed.problems));
    // Every line of the history file is one operation, except the header line.
    const operations = text.trimEnd().split('\n').length - 1;
    expect(judge(parsed.history)).toMatchObject({ kind: 'ok', operations });
    const outcomes = new Set(parsed.history.operations.map(({ outcome }) => outcome));
    expect([...outcomes].sort()).toEqual(['failed', 'ok', 'unknown']);
  });

  test('its final reads of every member are read', () => {
    const text = fixture(commit, 'final-reads.json');
    const held = parseFinalReads(text);
    if (held.kind !== 'final-reads') throw new Error(JSON.stringify(held.problems));
    const members = [...held.members].map(
      ([member, values]) => [member, Object.fromEntries(values)] as const,
    );
    expect(members.map(([member]) => member)).toEqual(['consul-1', 'consul-2', 'consul-3']);
    expect(Object.fromEntries(members)).toEqual(JSON.parse(text));
  });
});
