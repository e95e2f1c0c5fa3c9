import { expect, test } from 'vitest';
import { leaseEnded, outcomeOfError } from './outcome.js';

test('a change that was not sent because the lease expired may be retried', () => {
  expect(outcomeOfError(leaseEnded, () => false)).toEqual({
    kind: 'again',
    because: 'the lease expired before this could be sent',
  });
});
