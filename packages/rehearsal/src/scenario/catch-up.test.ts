import { expect, test } from 'vitest';
import { listPendingWork } from './catch-up.js';

test.each([
  [{ kind: 'answered' }, []],
  [{ kind: 'answered', waitsFor: ['replicas are not in sync'] }, ['replicas are not in sync']],
  [{ kind: 'silent' }, ['kafka-1 does not answer']],
])('a member whose answer is %j still waits for %j', (answer, pending) => {
  expect(listPendingWork({ members: [{ node: 'kafka-1', answer }] } as never, 'kafka-1')).toEqual(pending);
});
