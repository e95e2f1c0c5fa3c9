import type { InstanceSurvey } from '@moult/aws/internal';
import { z } from 'zod';
import { terraformStateSchema } from '../../state/terraform-state-schema.js';
import type { Finding } from './finding.js';
import { instanceLabel } from './instances.js';

/** The cluster's instances in a Terraform state. The state contains secrets, so nothing else is read from it. */
export interface TerraformInstances {
  /** Addresses of resources by instance id: `aws_instance.kv["a"]`. */
  readonly instances: ReadonlyMap<string, string>;
  /** Volumes attached by an `aws_volume_attachment`. */
  readonly attached: ReadonlySet<string>;
}

/** Parses the output of `terraform state pull`. Throws an Error that describes the problem if it is invalid. */
export function readTerraformState(text: string): TerraformInstances {
  let raw: unknown;
  try {
    raw = JSON.parse(text);
  } catch (cause) {
    throw new Error('it is not JSON; write it with terraform state pull', { cause });
  }
  const parsed = terraformStateSchema.safeParse(raw);
  if (!parsed.success) throw new Error(z.prettifyError(parsed.error));
  const managed = parsed.data.resources.filter(({ mode }) => mode === 'managed');
  const of = (type: string) => managed.filter((one) => one.type === type);
  return {
    instances: new Map(
      of('aws_instance').flatMap(({ module, type, name, instances }) =>
        instances.flatMap(({ index_key: key, attributes }) => {
          const index = key === undefined ? '' : `[${JSON.stringify(key)}]`;
          const address = `${module === undefined ? '' : `${module}.`}${type}.${name}${index}`;
          return attributes?.id == null ? [] : [[attributes.id, address] as const];
        }),
      ),
    ),
    attached: new Set(
      of('aws_volume_attachment').flatMap(({ instances }) =>
        instances.flatMap(({ attributes }) => attributes?.volume_id ?? []),
      ),
    ),
  };
}

/**
 * The attributes that Terraform must ignore: a new root volume has another image, and may differ in size, type and encryption. The provider replaces an
 * instance if `encrypted` or `kms_key_id` differs.
 */
const ignored = 'ignore_changes = [ami, root_block_device]';

/** The configuration that keeps Terraform from replacing instances after their root volumes were replaced. */
export const ignoreLines: readonly string[] = [
  'resource "aws_instance" "…" {',
  '  lifecycle {',
  `    ${ignored}`,
  '  }',
  '}',
];

/**
 * Checks that the data volumes are separate Terraform resources. An `ebs_block_device` inside `aws_instance` makes Terraform replace the instance when a
 * volume changes. Pure.
 */
export function judgeTerraform(
  { instances: known, attached }: TerraformInstances,
  instances: readonly InstanceSurvey[],
  volumes: readonly string[],
): readonly Finding[] {
  const managed = instances.filter(({ id }) => known.has(id));
  if (managed.length === 0)
    return [
      {
        kind: 'refused',
        reason: 'terraform-state-mismatch',
        says: 'the Terraform state has none of these instances.',
        next: 'Pull the state from the folder and workspace that created them, or omit --terraform-state.',
      },
    ];
  return managed.flatMap((instance) =>
    instance.data.flatMap(({ volume, device }): readonly Finding[] => {
      if (!volumes.includes(volume) || attached.has(volume)) return [];
      const { id } = instance;
      return [
        {
          kind: 'refused',
          reason: 'inline-data-volume',
          strategies: ['upgrade'],
          node: instanceLabel(instance),
          says: `${volume} is an ebs_block_device of ${known.get(id) ?? 'aws_instance'}, or Terraform does not know it.`,
          next: [
            'Remove the block from aws_instance, add these import blocks, and apply; the plan must import them and change nothing.',
            howToImport,
            ...importBlocks({ id, volume, device }),
          ].join('\n'),
        },
      ];
    }),
  );
}

/** The advice printed with {@link importBlocks}: how to let Terraform generate the resource definitions. */
export const howToImport = 'terraform plan -generate-config-out=volumes.tf writes the resources.';

/** The `import` blocks that make a volume and its attachment separate resources without changing them. */
export function importBlocks(of: {
  readonly id: string;
  readonly volume: string;
  readonly device: string;
}): readonly string[] {
  const { id, volume, device } = of;
  const name = volume.replace('-', '_');
  const block = (type: string, what: string): readonly string[] => [
    'import {',
    `  to = ${type}.${name}`,
    `  id = "${what}"`,
    '}',
  ];
  return [...block('aws_ebs_volume', volume), ...block('aws_volume_attachment', `${device}:${volume}:${id}`)];
}
