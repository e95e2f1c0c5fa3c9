import { expect, test } from 'vitest';
import type { PlannedChange } from '../terraform/messages.js';
import { changeLines } from './change-lines.js';

const change = (action: PlannedChange['action'], address: string): PlannedChange => ({
  action,
  address,
  type: address.split('.')[0] ?? '',
});

test('creations are counted, and changes to existing resources are listed', () => {
  const changes = [
    change('create', 'aws_subnet.a'),
    change('create', 'aws_subnet.b'),
    change('update', 'aws_launch_template.machine'),
    change('import', 'aws_ebs_volume.data_1'),
    change('replace', 'aws_route.out'),
    change('delete', 'aws_route.old'),
  ];
  expect(changeLines(changes)).toEqual([
    'terraform: 2 to add, 1 to import, 1 to change, 1 to replace, 1 to remove',
    '  update aws_launch_template.machine',
    '  import aws_ebs_volume.data_1',
    '  replace aws_route.out',
    '  delete aws_route.old',
  ]);
});

// Safety rule: creations must be listed, or a firewall rule that was removed on purpose would be recreated unnoticed.
test('for an existing stack, creations are listed too', () => {
  const rule = change('create', 'aws_vpc_security_group_ingress_rule.ssh');
  expect(changeLines([rule], 'stands')).toEqual([
    'terraform: 1 to add',
    '  create aws_vpc_security_group_ingress_rule.ssh',
  ]);
});

test('an empty plan is reported', () => {
  expect(changeLines([])).toEqual(['terraform: nothing to change']);
});
