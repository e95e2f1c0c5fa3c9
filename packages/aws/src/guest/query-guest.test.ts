import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { connect } from '../ssh/connect.js';
import { startServer } from '../testing/ssh-server.js';
import { runScript } from './query-guest.js';

test('a script with a listener delivers all of its output, which the result does not keep', async () => {
  await using server = await startServer((_, channel) => {
    channel.write(Buffer.alloc(1_000_000, 0xff), () => {
      channel.stderr.write('saved');
      channel.exit(0);
      channel.end();
    });
  });
  await using session = await connect(server.target);
  const chunks: Uint8Array[] = [];
  const onOutput = (bytes: Uint8Array) => Promise.resolve(void chunks.push(bytes));
  const result = await runScript(session, { text: '', deadlineMs: 60_000, onOutput });
  expect(result).toEqual({ code: 0, stdout: '', stderr: 'saved' });
  expect(Buffer.concat(chunks).equals(Buffer.alloc(1_000_000, 0xff))).toBe(true);
});

test('such a script is ended when its output stops', async () => {
  const closed = Promise.withResolvers<string>();
  await using server = await startServer((_, channel) => {
    channel.resume().on('close', () => closed.resolve('closed'));
    channel.write('a');
  });
  await using session = await connect(server.target);
  const script = { text: '', deadlineMs: 300, onOutput: () => sleep(1) };
  await expect(runScript(session, script)).rejects.toThrow('has stopped sending output');
  expect(await closed.promise).toBe('closed');
});
