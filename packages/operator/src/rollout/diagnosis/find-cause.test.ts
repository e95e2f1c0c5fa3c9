import { expect, test } from 'vitest';
import { findCause } from './find-cause.js';

const error = /ERROR|Exception/;
const refused = 'java.net.ConnectException: Connection refused';
const [first, cause] = [
  'ERROR Exiting due to an exception',
  'java.lang.IllegalArgumentException: no such level',
];

test("an error is quoted with its own exception, and not with an earlier warning's", () => {
  expect(findCause([refused, first, cause, 'ERROR Shutting down'], error)).toEqual([first, cause]);
});

test('an exception is quoted if the log has no other error', () => {
  expect(findCause([cause, refused], error)).toEqual([cause]);
});
