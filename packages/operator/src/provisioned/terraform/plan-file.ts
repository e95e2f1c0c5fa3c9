import { readFile } from 'node:fs/promises';
import { decode, ExtData } from '@msgpack/msgpack';
import { unzipSync } from 'fflate';
import protobuf from 'protobufjs/light.js';
import { z } from 'zod';
import { type Difference, differencesOf } from './differences.js';

// `terraform show -json` takes seconds, because it loads the schemas of all AWS resources. An upgrade changes only the launch template, and
// its values can be read from the saved plan. That format is internal to Terraform, so nothing read here decides anything: it is displayed.

/** The used fields of the member `tfplan` of a saved plan, with their numbers in `planfile.proto` of Terraform and OpenTofu. */
const planMessage = protobuf.Root.fromJSON({
  nested: {
    Plan: {
      fields: {
        version: { id: 1, type: 'uint32' },
        resources: { id: 3, type: 'Resource', rule: 'repeated' },
      },
    },
    Resource: { fields: { change: { id: 9, type: 'Change' }, address: { id: 13, type: 'string' } } },
    Change: {
      fields: {
        values: { id: 2, type: 'Value', rule: 'repeated' },
        sensitiveBefore: { id: 3, type: 'bytes', rule: 'repeated' },
        sensitiveAfter: { id: 4, type: 'bytes', rule: 'repeated' },
      },
    },
    Value: { fields: { msgpack: { id: 1, type: 'bytes' } } },
  },
}).lookupType('Plan');

const planSchema = z.object({
  version: z.literal(3),
  resources: z.array(z.object({ address: z.string(), change: z.unknown() })),
});

const valueSchema = z.object({ msgpack: z.instanceof(Uint8Array) });

const updateSchema = z.object({
  values: z.tuple([valueSchema, valueSchema]),
  sensitiveBefore: z.tuple([]),
  sensitiveAfter: z.tuple([]),
});

/**
 * Reads the differences of in-place updates from a saved plan, by address. Null if only Terraform can tell them. Safety rule: that includes
 * sensitive values, and every type except the launch template, whose schema is known to mark no attribute as sensitive.
 */
export async function readDifferences(
  file: string,
  addresses: readonly string[],
): Promise<ReadonlyMap<string, readonly Difference[]> | null> {
  if (!addresses.every((address) => address.startsWith('aws_launch_template.'))) return null;
  try {
    const { tfplan = new Uint8Array() } = unzipSync(await readFile(file));
    const { resources } = planSchema.parse(planMessage.decode(tfplan));
    const changes = new Map(resources.map(({ address, change }) => [address, change]));
    return new Map(addresses.map((address) => [address, compareValues(changes.get(address))]));
  } catch {
    return null;
  }
}

function compareValues(change: unknown): readonly Difference[] {
  const [before, after] = updateSchema.parse(change).values.map(({ msgpack }) => decode(msgpack));
  return differencesOf({ before, after, after_unknown: markUnknown(after) });
}

/** Mirrors a value with `true` wherever it is known only after the apply, which Terraform encodes as a MessagePack extension. */
function markUnknown(value: unknown): unknown {
  if (value instanceof ExtData) return true;
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) return value.map(markUnknown);
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, markUnknown(one)]));
}
