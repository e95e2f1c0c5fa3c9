import type { ClusterInstance, SshSession } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { chooseInstance, type NodeAccess, runOnNode } from './ssh/node-access.js';
import { parseSince, readLogs } from './logs/read-logs.js';

/** Two nodes. Those that are up print their name byte by byte, and exit with `code`. */
function createAccess(up: readonly string[], code = 0): NodeAccess {
  return {
    nodes: ['kv-1', 'kv-2'],
    unit: 'kv',
    advice: ['Advice.'],
    say: () => undefined,
    signal: new AbortController().signal,
    withLogin: (node, use) => {
      const stream: SshSession['stream'] = async (_, { onOutput }) => {
        for (const byte of Buffer.from(`é ${node}\n`)) await onOutput?.(Uint8Array.of(byte), 'stdout');
        return { kind: 'exited', code };
      };
      return up.includes(node) ? use({ stream } as SshSession) : Promise.reject(new Error('down'));
    },
  };
}
const ignore = () => undefined;

test("an unreachable node fails the command after the others' logs", async () => {
  const lines: string[] = [];
  await expect(readLogs(createAccess(['kv-2']), (line) => lines.push(line), {})).rejects.toMatchObject({
    reasons: ['ssh-failed'],
    sentences: ['kv-1: down.', 'Advice.'],
  });
  expect(lines).toEqual(['é kv-2']);
  await expect(readLogs(createAccess(['kv-2'], 1), ignore, { node: 'kv-2' })).rejects.toThrow('exit code 1');
});

test('following ends if no node is reachable, or if the listener throws', async () => {
  await expect(readLogs(createAccess([]), ignore, { follow: true })).rejects.toThrow('kv-2: down');
  const fail = () => Promise.reject(new Error('full'));
  await expect(readLogs(createAccess(['kv-1']), fail, { follow: true })).rejects.toThrow('full');
});

test('--exclude omits the lines of one program, and not those that mention it', async () => {
  const all = ['2026-01-31T14:05:00Z host store[1]: ready', '2026-01-31T14:05:01Z host kv[2]: store: ready'];
  const stream: SshSession['stream'] = async (_, { onOutput }) => {
    await onOutput?.(Buffer.from(`${all.join('\n')}\n`), 'stdout');
    return { kind: 'exited', code: 0 };
  };
  const access: NodeAccess = { ...createAccess([]), withLogin: (_, use) => use({ stream } as SshSession) };
  const lines: string[] = [];
  await readLogs(access, (line) => lines.push(line), { node: 'kv-1', exclude: 'Store' });
  expect(lines).toEqual(all.slice(1));
});

test('a node is named in any case, and an unknown one is refused', async () => {
  expect(await runOnNode(createAccess(['kv-1'], 7), 'KV-1', 'x', {})).toBe(7);
  await expect(runOnNode(createAccess([]), 'kv-9', 'x', {})).rejects.toThrow('the nodes are kv-1, kv-2');
});

test('--since takes an age, or a time with an offset', () => {
  const now = new Date('2026-02-01T00:00:00Z');
  expect(['1.5H', '99999d', '2026-01-31 15:05+01'].map((one) => parseSince(one, now))).toEqual([
    '2026-01-31T22:30:00.000',
    '1970-01-01T00:00:01.000',
    '2026-01-31T14:05:00',
  ]);
  for (const text of ['', '5', '$(id)', '2026-01-31 15:05'])
    expect(() => parseSince(text, now)).toThrow('--since');
});

test('of two instances, the one with the volume is chosen, or else the newer', () => {
  const all = [[{ volume: 'vol-1' }], []].map((data, at) => ({
    id: `i-${String(at)}`,
    node: 'a',
    state: 'running',
    templateVersion: at,
    data,
  })) as unknown as ClusterInstance[];
  expect([chooseInstance(all, 'a', 'vol-1'), chooseInstance(all, 'a', 'vol-2')]).toEqual(['i-0', 'i-1']);
  expect(() => chooseInstance(all, 'b', 'vol-2')).toThrow('no running instance');
});
