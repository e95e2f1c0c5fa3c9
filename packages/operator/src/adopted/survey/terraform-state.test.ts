import { expect, test } from 'vitest';
import { instanceSurvey } from '../../testing/surveys.js';
import { judgeTerraform, readTerraformState } from './terraform-state.js';

const state = (attached: readonly string[]): string =>
  JSON.stringify({
    version: 4,
    terraform_version: '1.11.0',
    outputs: {},
    resources: [
      {
        module: 'module.kv',
        mode: 'managed',
        type: 'aws_instance',
        name: 'node',
        instances: [{ index_key: 'a', attributes: { id: 'i-1', user_data: 'secret' } }],
      },
      { mode: 'data', type: 'aws_instance', name: 'other', instances: [{ attributes: { id: 'i-2' } }] },
      {
        mode: 'managed',
        type: 'aws_volume_attachment',
        name: 'data',
        instances: attached.map((volume_id) => ({ attributes: { volume_id, instance_id: 'i-1' } })),
      },
    ],
  });

test('an instance is mapped to its resource address, and the rest of the state is discarded', () => {
  const seen = readTerraformState(state(['vol-data']));
  expect([...seen.instances]).toEqual([['i-1', 'module.kv.aws_instance.node["a"]']]);
  expect(judgeTerraform(seen, [instanceSurvey()], ['vol-data'])).toEqual([]);
});

// Safety rule: Terraform replaces an instance whose ebs_block_device changes.
test('a data volume inside aws_instance is refused, with the blocks that import it', () => {
  const [found] = judgeTerraform(readTerraformState(state([])), [instanceSurvey()], ['vol-data']);
  expect(found?.kind).toBe('refused');
  expect(found?.says).toContain('ebs_block_device of module.kv.aws_instance.node["a"]');
  expect(found?.next).toContain('  to = aws_volume_attachment.vol_data\n  id = "/dev/sdf:vol-data:i-1"');
});

test('a state without these instances is refused', () => {
  const found = judgeTerraform(readTerraformState(state([])), [instanceSurvey({ id: 'i-9' })], ['vol-data']);
  expect(found).toMatchObject([
    { kind: 'refused', says: 'the Terraform state has none of these instances.' },
  ]);
});

test.each([
  ['no JSON', /terraform state pull/],
  ['{"version": 3}', /format version 4/],
])('%s is not a Terraform state', (text, says) => {
  expect(() => readTerraformState(text)).toThrow(says);
});
