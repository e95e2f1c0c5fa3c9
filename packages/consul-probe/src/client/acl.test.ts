import { expect, test } from 'vitest';
import { fakeAgent, type FakeAnswer } from '../test-support/fake-agent.js';
import { consulAcl } from './acl.js';

const deleteToken = (answer: FakeAnswer): Promise<void> =>
  consulAcl(fakeAgent(() => answer).transport).deleteToken('an-accessor');

// The responses of `ACLTokenDelete` in Consul's agent/acl_endpoint.go, in older and in newer versions.
test.each([
  { status: 200, text: 'true' },
  { status: 404, text: 'Cannot find token to delete' },
])('deleting a token that no longer exists succeeds on status $status', async (answer) => {
  await expect(deleteToken(answer)).resolves.toBeUndefined();
});

test.each([
  { status: 403, text: 'ACL not found' },
  { status: 500, text: 'No cluster leader' },
])('a token does not count as deleted after "$text"', async (answer) => {
  await expect(deleteToken(answer)).rejects.toMatchObject({ status: answer.status });
});
