import type { Refusal } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { describeStep } from '@moult/service/internal';
import { refuseHiddenRoll } from './refuse-hidden-roll.js';

const because = 'it fails';
const setting = { node: 'postgres-1', setting: 'archive_command', value: '0A', because };
const refusals: readonly Refusal[] = [{ kind: 'unsafe-setting', setting }];

// Safety rule: a run that is refused must not have changed the stack.
test('a launch template change is refused if the rollout that it causes would be; other changes are not', () => {
  const template = [{ type: 'aws_ssm_parameter' }, { type: 'aws_launch_template' }];
  expect(() => {
    refuseHiddenRoll(refusals, template, describeStep('status'));
  }).toThrow('postgres-1: archive_command = 0A is unsafe: it fails.');
  refuseHiddenRoll(refusals, [{ type: 'aws_ssm_parameter' }], describeStep('status'));
  refuseHiddenRoll([], template, describeStep('status'));
});
