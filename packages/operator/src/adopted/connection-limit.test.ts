import { expect, test } from 'vitest';
import { adoptedTarget } from './adopted-target.js';

test('an adopted cluster that is too large for an Instance Connect Endpoint is refused before it is observed', async () => {
  const session = {
    account: { via: 'eice-1', folder: '.', clients: {}, cloud: {}, hints: { other: () => ({}) } },
    cluster: { name: 'kv', nodes: Array.from({ length: 21 }) },
    opened: {},
  };
  const target = adoptedTarget(session as never, {} as never);
  await expect(target.observe({ intent: 'upgrade' } as never)).rejects.toMatchObject({
    reasons: ['setting-refused'],
  });
});
