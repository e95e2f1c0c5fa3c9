import { expect, test } from 'vitest';
import { withAppliedChanges } from './applied-changes.js';

const template = { address: 'aws_launch_template.machine', action: 'update' } as const;

test('reads, no-ops and moves are not changes', () => {
  const others = (['read', 'noop', 'move'] as const).map((action) => ({ address: 'aws_vpc.main', action }));
  expect(withAppliedChanges([], [...others, template])).toEqual([template]);
});

test('a second plan adds its changes, and a repeated change is listed once', () => {
  const rule = { address: 'aws_security_group_rule.ssh', action: 'replace' } as const;
  expect(withAppliedChanges([template], [template, rule])).toEqual([template, rule]);
});
