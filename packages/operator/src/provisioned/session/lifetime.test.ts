import { expect, test } from 'vitest';
import { lifetimeBy } from './lifetime.js';

const soon = '2027-01-01T00:00:00Z';
const later = '2027-01-02T00:00:00Z';
const lasting = { kind: 'lasting' };

test('a new environment gets the requested lifetime', () => {
  expect(lifetimeBy([], undefined)).toEqual(lasting);
  expect(lifetimeBy([], soon)).toEqual({ kind: 'throwaway', expires: soon });
});

// Safety rule: `--expires` must not make kept data temporary, or the next `destroy` or `sweep` would delete it.
test('kept data stays permanent, whatever expiry is requested', () => {
  const kept = [{ kind: 'volume', expires: undefined }] as const;
  expect(lifetimeBy(kept, soon)).toEqual(lasting);
  expect(lifetimeBy([...kept, { kind: 'instance', expires: soon }], soon)).toEqual(lasting);
});

test("the tags of the VPC determine an environment's lifetime", () => {
  expect(lifetimeBy([{ kind: 'vpc', expires: undefined }], soon)).toEqual(lasting);
  const network = { kind: 'vpc', expires: soon } as const;
  expect(lifetimeBy([network, { kind: 'volume', expires: undefined }], undefined)).toEqual({
    kind: 'throwaway',
    expires: soon,
  });
});

test('the remains of a throwaway environment expire with the latest resource', () => {
  const left = [
    { kind: 'volume', expires: soon },
    { kind: 'snapshot', expires: later },
  ] as const;
  expect(lifetimeBy(left, undefined)).toEqual({ kind: 'throwaway', expires: later });
});
