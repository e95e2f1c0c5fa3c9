import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import type { HookOptions } from '../../account/settings/define-cluster.js';
import { CheckedRun } from '../../testing/checked-run.js';
import { hookCheck } from './hook.js';

const guide = readFileSync(
  new URL('../../../../../docs/guides/control-an-upgrade.md', import.meta.url),
  'utf8',
);

test("the guide's hooks post to a chat, silence each node, and wait for the error rate", async () => {
  const bodies = new Map<string, string[]>();
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const earlier = bodies.get(request.url ?? '') ?? [];
      bodies.set(request.url ?? '', [...earlier, body]);
      // The fake metrics server fails the first query and returns no result for the second.
      const result = earlier.length < 2 ? [] : [{ value: [0, '0.002'] }];
      response.statusCode = request.url === '/api/v1/query' && earlier.length === 0 ? 503 : 200;
      response.end(JSON.stringify({ data: { result } }));
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  const variables = [
    'no_proxy=*',
    `CHAT_WEBHOOK_URL=${url}/chat`,
    `ALERTMANAGER_URL=${url}`,
    `PROMETHEUS_URL=${url}`,
  ];
  const hook = (name: string, on: HookOptions['on']) => {
    const script = new RegExp(`# hooks/${name}.sh\n([^\`]+)`).exec(guide)?.[1] ?? 'exit 1';
    const command = ['env', ...variables, 'sh', '-c', script];
    return hookCheck({ name, on, command }, { environment: 'prod', cluster: 'orders' });
  };
  const hooks = [
    hook('chat', ['run-start', 'run-end']),
    hook('silence', ['before-node']),
    hook('error-rate', ['after-node']),
  ];
  expect(await new CheckedRun().run(hooks)).toMatchObject({ outcome: 'done' });
  const posted = (path: string) => bodies.get(path)?.map((body): unknown => JSON.parse(body));
  expect(posted('/chat')).toEqual([
    { text: 'orders in prod: upgrade started ' },
    { text: 'orders in prod: upgrade done ' },
  ]);
  expect(posted('/api/v2/silences')).toMatchObject(
    ['kv-1', 'kv-2', 'kv-3'].map((value) => ({ matchers: [{ value }] })),
  );
  expect(bodies.get('/api/v1/query')).toHaveLength(5);
});
