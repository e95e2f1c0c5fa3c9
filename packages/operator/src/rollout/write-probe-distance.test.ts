import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withWriteProbe } from './write-probe.js';

test("a write that takes eleven round trips is accepted, and the operator's distance is not reported as an outage", async () => {
  const lines: string[] = [];
  const writeMs = 11 * 300;
  let finish = (): void => undefined;
  const written = new Promise<void>((resolve) => (finish = resolve));
  const write = async (
    _key: string,
    _value: string,
    { deadlineMs = Infinity }: { deadlineMs?: number } = {},
  ) => {
    await sleep(Math.min(writeMs, deadlineMs));
    finish();
    if (deadlineMs < writeMs) throw new Error('too slow');
  };
  const writer = () => Promise.resolve({ write, delete: () => Promise.resolve() });
  const say = (line: string): void => void lines.push(line);
  await withWriteProbe({ nodes: ['kv-1'], writer, say, roundTripMs: () => 300 }, () => written);
  expect(lines).toEqual([expect.stringMatching(/1 accepted, 0 failed, .*round trips of 300 ms/)]);
}, 20_000);

/** The lines of a probe that ends after the fourth write. Each of its three members needs five seconds to connect, on a fake clock. */
async function linesAfterSlowConnections(accepts: (attempt: number) => boolean): Promise<string> {
  let [now, attempt] = [0, 0];
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const lines: string[] = [];
  let finish = (): void => undefined;
  const written = new Promise<void>((resolve) => (finish = resolve));
  const write = () => {
    attempt += 1;
    if (attempt === 4) setTimeout(finish);
    return accepts(attempt) ? Promise.resolve() : Promise.reject(new Error('read-only'));
  };
  const writer = () => {
    now += 5_000;
    return Promise.resolve({ write, delete: () => Promise.resolve() });
  };
  const say = (line: string): void => void lines.push(line);
  await withWriteProbe({ nodes: ['kv-1', 'kv-2', 'kv-3'], writer, say }, () => written);
  return lines.join('\n');
}

test('the search for the member that accepts writes is not reported as a gap', async () => {
  expect(await linesAfterSlowConnections((attempt) => attempt >= 3)).toMatch(/2 failed, longest gap 0\.0 s/);
});

test('a gap is reported once every member has refused a write', async () => {
  expect(await linesAfterSlowConnections((attempt) => attempt >= 4)).toMatch(/3 failed, longest gap 5\.0 s/);
});

test('a stall of this machine is not reported as a write outage', async () => {
  let [now, attempt] = [0, 0];
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  let finish = (): void => undefined;
  const written = new Promise<void>((resolve) => (finish = resolve));
  const write = () => {
    attempt += 1;
    if (attempt === 3) setTimeout(finish);
    if (attempt !== 2) return Promise.resolve();
    now += 8_000;
    return Promise.reject(new Error('no answer within 1000 ms'));
  };
  const lines: string[] = [];
  const writer = () => Promise.resolve({ write, delete: () => Promise.resolve() });
  await withWriteProbe(
    { nodes: ['kv-1'], writer, say: (line) => void lines.push(line.trim()) },
    () => written,
  );
  expect(lines).toEqual([
    'writes are accepted',
    expect.stringContaining('longest gap 8.0 s'),
    expect.stringContaining('for 7.9 s of that gap, this machine'),
  ]);
});
