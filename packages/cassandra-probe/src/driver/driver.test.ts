import { expect, test, vi } from 'vitest';
import { CqlMember } from '../client/member.js';
import { cassandraDriver } from './driver.js';
import * as observations from './observe.js';

const settings = new Map<string, string>();
const member = { node: 'a', release: '5.0.9', generation: 1, settings, statuses: new Map(), hints: [] };

test('the observations of a run report an owed data repair, and start it', async () => {
  const seen = { members: [{ node: 'a', answer: { kind: 'answered', healthy: true } }] };
  using _observe = vi.spyOn(observations, 'observe').mockResolvedValue({ seen, reports: [member] } as never);
  using _query = vi.spyOn(CqlMember.prototype, 'run').mockResolvedValue([]);
  let now = 10_000;
  const scripts: string[] = [];
  const run = (_node: string, { text: script }: { text: string }) => {
    scripts.push(script);
    return Promise.resolve({
      code: 0,
      stdout: script.includes('-printf') ? 'owed-undrained 5' : '',
      stderr: '',
    });
  };
  const connection = { nodes: ['a'], run, now: () => (now += 2_000) };
  const driver = cassandraDriver({ connection, rules: {} } as never);
  const readRepairs = async () => (await driver.look(['a'], { returning: ['a'] } as never)).dataRepairs;

  expect(await readRepairs()).toMatchObject([{ node: 'a', state: 'unknown' }]);
  await expect.poll(readRepairs).toMatchObject([{ node: 'a', state: 'due' }]);
  await expect
    .poll(() => scripts.join())
    .toContain('systemctl start --no-block moult-data-repair@repair.service');
});
