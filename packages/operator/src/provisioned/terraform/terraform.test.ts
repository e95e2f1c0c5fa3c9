import { describe, expect, test } from 'vitest';
import { explain, lockedBy, lockHolder } from './explain.js';
import { findTerraform } from './find-terraform.js';
import { forbiddenChanges } from './guard.js';
import { type PlannedChange, readMessage } from './messages.js';

const change = (type: string, action: PlannedChange['action']): PlannedChange => ({
  address: `${type}.x`,
  type,
  action,
});

describe('the guard', () => {
  const needed = [
    'aws_ebs_volume',
    'aws_ec2_subnet_cidr_reservation',
    'aws_network_interface',
    'aws_subnet',
    'aws_vpc',
    'aws_security_group',
    'aws_iam_instance_profile',
    'aws_iam_role',
    'aws_launch_template',
  ];

  test.each(needed)('refuses to delete, replace or forget %s', (type) => {
    for (const action of ['delete', 'replace', 'forget'] as const) {
      expect(forbiddenChanges([change(type, action)])).toHaveLength(1);
    }
  });

  test.each(needed)('lets %s be created and updated in place', (type) => {
    for (const action of ['create', 'update', 'import', 'noop'] as const) {
      expect(forbiddenChanges([change(type, action)])).toEqual([]);
    }
  });

  // Safety rule: in a dedicated VPC, only the reservations hold the addresses of nodes without an instance.
  test('allows removing reservations only in an existing VPC, and only on request', () => {
    const network = {
      vpcId: 'vpc-1',
      blocks: ['10.0.0.0/16'],
      subnets: {},
      serviceAddresses: {},
      publicAddresses: 'no',
    } as const;
    const reservation = (action: PlannedChange['action']) => [
      change('aws_ec2_subnet_cidr_reservation', action),
    ];
    const without = { network: { ...network, reservedAddresses: 'no' } } as const;
    expect(forbiddenChanges(reservation('delete'), without)).toEqual([]);
    expect(forbiddenChanges(reservation('replace'), without)).toHaveLength(1);
    expect(forbiddenChanges([change('aws_subnet', 'delete')], without)).toHaveLength(1);
    const still = { network: { ...network, reservedAddresses: 'yes' } } as const;
    expect(forbiddenChanges(reservation('delete'), still)).toHaveLength(1);
    expect(forbiddenChanges(reservation('delete'), {})).toHaveLength(1);
  });

  test('lets a rule or a route be replaced', () => {
    expect(
      forbiddenChanges([
        change('aws_route', 'replace'),
        change('aws_vpc_security_group_ingress_rule', 'delete'),
      ]),
    ).toEqual([]);
  });
});

describe('the machine-readable output', () => {
  test('a planned replacement keeps its resource and Terraform’s reason', () => {
    const line =
      '{"@level":"info","type":"planned_change","change":{"resource":{"addr":"aws_vpc.v","resource_type":"aws_vpc"},"action":"replace","reason":"cannot_update"}}';
    expect(readMessage(line)).toEqual({
      kind: 'planned',
      change: { address: 'aws_vpc.v', type: 'aws_vpc', action: 'replace', reason: 'cannot_update' },
    });
  });

  test('an output that changes is named, and one that is only printed is not', () => {
    const line = (outputs: object): string => JSON.stringify({ type: 'outputs', outputs });
    const planned = { cluster: { sensitive: false, action: 'update' }, other: { action: 'noop' } };
    expect(readMessage(line(planned))).toEqual({ kind: 'outputs', changed: ['cluster'] });
    expect(readMessage(line({ cluster: { value: 1 } }))).toEqual({ kind: 'outputs', changed: [] });
  });

  test('removing a resource from the state is parsed as forget', () => {
    const line =
      '{"type":"planned_change","change":{"resource":{"addr":"a.b","resource_type":"a"},"action":"remove"}}';
    expect(readMessage(line)).toMatchObject({ change: { action: 'forget' } });
  });

  test.each(['', 'Error: plain text', '{"type":"version"}', '{"type":"planned_change"}'])(
    '%j is no error',
    (line) => {
      expect(readMessage(line)).toEqual({ kind: 'other', text: line });
    },
  );
});

describe('a failure of Terraform', () => {
  const locked = {
    severity: 'error',
    summary: 'Error acquiring the state lock',
    detail:
      'Error message: operation error S3\nLock Info:\n  ID:        3d1b-77\n  Path:      moult-state/terraform/prod/consul\n  Operation: OperationTypeApply\n  Who:       ada@ops-1\n  Version:   1.11.4\n  Created:   2026-01-02 03:04:05.678 +0000 UTC\n',
  } as const;

  test('a locked state names its holder and since when', () => {
    expect(lockHolder(locked)).toEqual({
      id: '3d1b-77',
      who: 'ada@ops-1',
      since: '2026-01-02 03:04:05.678 +0000 UTC',
    });
    expect(explain([locked], 'x.log').sentence).toBe(
      'the state is locked by ada@ops-1 since 2026-01-02 03:04:05 UTC.',
    );
  });

  test.each([
    ['2026-01-02T03:04:15Z', 'ada@ops-1 since 2026-01-02 03:04:05 UTC, 10 s ago'],
    ['2026-01-02T03:16:05Z', 'ada@ops-1 since 2026-01-02 03:04:05 UTC, 12 min ago'],
    ['2026-01-02T09:04:05Z', 'ada@ops-1 since 2026-01-02 03:04:05 UTC, 6 h ago'],
  ])('at %s the lock is that of %s', (now, says) => {
    const holder = { who: 'ada@ops-1', since: '2026-01-02 03:04:05.678 +0000 UTC' };
    expect(lockedBy(holder, new Date(now))).toBe(says);
  });

  test('a time in an unknown format is printed unchanged', () => {
    expect(lockedBy({ who: 'ada', since: 'yesterday' }, new Date(0))).toBe('ada since yesterday');
  });

  test('the failed resource comes first, and the next step is one line', () => {
    const error = {
      severity: 'error',
      summary: 'creating VPC:\n  VpcLimitExceeded',
      detail: '',
      address: 'aws_vpc.v',
    } as const;
    expect(explain([error], 'x.log')).toEqual({
      sentence: 'aws_vpc.v: creating VPC: VpcLimitExceeded',
      advice: 'raise the quota the error names, or delete unused resources',
    });
  });

  test('a failure without a diagnostic points to the log', () => {
    expect(explain([], 'x.log')).toEqual({
      sentence: 'terraform failed without an error message.',
      advice: 'read x.log',
    });
  });
});

test('a CLI configuration that does not exist is not handed to Terraform', () => {
  expect(findTerraform({ TF_CLI_CONFIG_FILE: '/nowhere/terraformrc' })).toEqual({
    binary: 'terraform',
    env: { TF_CLI_CONFIG_FILE: '' },
  });
});

test.each([
  ['a carriage return', (value: string) => `${value}\r`],
  ['spaces', (value: string) => ` ${value} `],
  ['quotes', (value: string) => `"${value}"`],
  ['a byte-order mark', (value: string) => `\ufeff${value}`],
])('Terraform and its configuration are found where variables have %s around them', (_, as) => {
  const file = import.meta.filename;
  const found = findTerraform({ MOULT_TERRAFORM: as('/opt/terraform'), MOULT_TF_CLI_CONFIG_FILE: as(file) });
  expect(found).toEqual({ binary: '/opt/terraform', env: { TF_CLI_CONFIG_FILE: file } });
});

test('an empty variable names no Terraform', () => {
  expect(findTerraform({ MOULT_TERRAFORM: '' }).binary).toBe('terraform');
});
