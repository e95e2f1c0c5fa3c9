import { setTimeout as sleep } from 'node:timers/promises';
import { consulService } from '@moult/cli';
import { expectReasons, Laboratory, scripts, type CommandEnd } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v1, v2 } = scripts.consul;

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
  const created = await lab.type([v1, 'create']);
  if (created.code !== 0) throw new Error(created.said);
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** The ids of all of the cluster's resources that a runner may change. */
const everything = async () => ({
  instances: await lab.instances(),
  volumes: await lab.volumes(),
  census: await lab.census(),
});

/** Repeats the command until the frozen runner's lease and its margin have expired. */
async function afterLeaseExpires(): Promise<CommandEnd> {
  const until = Date.now() + 60_000;
  for (;;) {
    const end = await lab.type([v2, 'upgrade']);
    if (!end.reasons.includes('busy') || Date.now() > until) return end;
    await sleep(2_000);
  }
}

test('a runner frozen between its journal entry and its call changes nothing once another has finished', async () => {
  const moment = {
    when: 'written',
    fact: 'effect-intended',
    step: 'detach-volume',
    signal: 'SIGSTOP',
  } as const;
  const watched: { first?: Promise<CommandEnd> } = {};
  const pid = await new Promise<number>((frozen, never) => {
    watched.first = lab.type([v2, 'upgrade'], {
      endsAt: moment,
      onLine: (line, { pid }) => {
        if (line === 'SIGSTOP to itself') frozen(pid);
      },
    });
    void watched.first.then(({ said }) => {
      never(new Error(`It ended and was never frozen: ${said}`));
    });
  });
  const second = await afterLeaseExpires();
  expect(second.code, second.said).toBe(0);
  await lab.expectConverged();

  const [before, calls] = [await everything(), lab.changes()];
  process.kill(pid, 'SIGCONT');
  const { code, said = '' } = (await watched.first) ?? {};
  expect(code, said).toBe(3);
  expectReasons({ said }, ['overtaken']);
  expect(await everything()).toEqual(before);
  expect(lab.changes()).toEqual(calls);
}, 900_000);
