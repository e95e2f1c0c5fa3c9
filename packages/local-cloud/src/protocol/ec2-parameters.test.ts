import * as sdk from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import type { z } from 'zod';
import { ownedActions } from '../actions/index.js';
import { ec2OnlyParameters } from './ec2-parameters.js';

/** A Smithy shape in the SDK's static schema format: https://github.com/smithy-lang/smithy-typescript */
type Schema = readonly unknown[] | (() => Schema) | number;

const structure = 3;
const listOf = 1;
/** The SDK adds this to a simple shape's number to denote a list of that shape. */
const listOfPlain = 64;

/** Lists all parameters of an EC2 request shape by their query names; `N` is a list index. */
function ofEc2(schema: Schema, above: readonly Schema[] = []): string[] {
  const shape = typeof schema === 'function' ? schema() : schema;
  if (!Array.isArray(shape)) return [Number(shape) >= listOfPlain ? 'N' : ''];
  if (shape[0] === listOf) return below('N', memberOf(shape[4] as Schema).schema, [...above, shape]);
  if (shape[0] !== structure || above.includes(shape)) return [''];
  const names = shape[4] as readonly string[];
  return names.flatMap((name, index) => {
    const { schema: inner, traits } = memberOf((shape[5] as readonly Schema[])[index] ?? 0);
    return below(queryName(name, traits), inner, [...above, shape]);
  });
}

function below(name: string, schema: Schema, above: readonly Schema[]): string[] {
  return ofEc2(schema, above).map((rest) => (rest === '' ? name : `${name}.${rest}`));
}

type Traits = Readonly<Record<string, unknown>>;

/** Splits a Smithy member, which is either a shape or a `[shape, traits]` pair. A shape array always has more than two elements. */
function memberOf(member: Schema): { readonly schema: Schema; readonly traits: Traits } {
  if (!Array.isArray(member) || member.length !== 2) return { schema: member, traits: {} };
  const [schema, traits] = member as unknown as readonly [Schema, Traits | 0];
  return { schema, traits: traits === 0 ? {} : traits };
}

function queryName(name: string, traits: Traits): string {
  const given = [traits['ec2QueryName'], traits['xmlName']].find((text) => typeof text === 'string');
  return (given ?? name).replace(/^./, (first) => first.toUpperCase());
}

/** Lists the parameters that a local schema accepts. One that accepts any members ends in `*`. */
function ofOurs(schema: z.ZodType): string[] {
  const def = schema.def as unknown as Readonly<Record<string, unknown>>;
  const inner = (name: string) => ofOurs(def[name] as z.ZodType);
  if (def['type'] === 'optional') return inner('innerType');
  // In zod, `preprocess` runs before the schema and `transform` after it.
  if (def['type'] === 'pipe') {
    return (def['in'] as z.ZodType).def.type === 'transform' ? inner('out') : inner('in');
  }
  if (def['type'] === 'intersection') return [...inner('left'), ...inner('right')];
  if (def['type'] === 'array') return inner('element').map((rest) => (rest === '' ? 'N' : `N.${rest}`));
  if (def['type'] !== 'object') return [''];
  const shape = Object.entries(def['shape'] as Readonly<Record<string, z.ZodType>>);
  if (shape.length === 0) return ['*'];
  return shape.flatMap(([name, member]) =>
    ofOurs(member).map((rest) => (rest === '' ? name : `${name}.${rest}`)),
  );
}

function beyondOurs(ec2: readonly string[], ours: readonly string[]): string[] {
  const whole = ours.filter((path) => path.endsWith('*')).map((path) => path.slice(0, -1));
  return ec2.filter((path) => !ours.includes(path) && !whole.some((start) => path.startsWith(start))).sort();
}

const expected = Object.fromEntries(
  [...ownedActions.values()]
    .map(({ name, takes }) => {
      const shapes = sdk as unknown as Readonly<Record<string, Schema>>;
      const request = shapes[`${name}Request$`] ?? shapes[`${name}Input$`] ?? 0;
      return [name, beyondOurs(ofEc2(request), ofOurs(takes))] as const;
    })
    .filter(([, paths]) => paths.length > 0),
);

test('every EC2 parameter, at every level, is either supported or listed as unsupported', () => {
  expect(ec2OnlyParameters).toEqual(expected);
});
