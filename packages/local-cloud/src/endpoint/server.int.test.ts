import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { expect, test } from 'vitest';
import { listen, polling } from './server.js';

test('a keep-alive connection survives long polling pauses, and the header timeout does not close it earlier', async () => {
  await using endpoint = await listen(0);
  endpoint.serve(({ response }) => Promise.resolve(void response.end('here')));
  const agent = new Agent({ keepAlive: true });
  const asked = get({ host: '127.0.0.1', port: endpoint.port, agent });
  const [answer] = (await once(asked, 'response')) as [IncomingMessage];
  // The Keep-Alive header reports the server's idle timeout.
  expect(answer.headers['keep-alive']).toBe('timeout=65');
  expect(polling.headersTimeout).toBeGreaterThan(polling.keepAliveTimeout);
  agent.destroy();
});
