import { consulService } from '@moult/cli';
import { Laboratory, phrases, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v1, v2 } = scripts.consul;

/** An address from a documentation range, which no real client has. */
const elsewhere = '203.0.113.7/32';

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
  const created = await lab.type([v1, 'create']);
  if (created.code !== 0) throw new Error(created.said);
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

test('a run resumed from another address first opens SSH to it, and a plan reports what it cannot check', async () => {
  // Kill the run while SSH is closed to this host, as an operator who has changed networks would find the cluster.
  const begun = await lab.type([v2, 'upgrade'], { killedAt: /launch .*✓/ });
  expect(begun.code).toBeNull();
  const shut = await lab.type([v2, 'upgrade', '--operator-cidr', elsewhere], {
    killedAt: new RegExp(
      [phrases.noSshLogin, phrases.memberUnreachable, `of 3 ${phrases.healthyVoters}`].join('|'),
    ),
  });
  expect(shut.code, shut.said).toBeNull();
  expect(shut.said).toContain(`${phrases.settingChanged} ${elsewhere}`);

  const [here = ''] = new RegExp(`[\\d.]+/32(?=, ${phrases.settingChanged})`).exec(shut.said) ?? [];
  const planned = await lab.type([v2, 'plan', '--operator-cidr', here]);
  expect(planned.said).toContain(phrases.orderUnknown);
  expect(planned.code).toBe(2);

  const end = await lab.type([v2, 'upgrade', '--operator-cidr', here]);
  expect(end.said).toContain(`${elsewhere}, ${phrases.settingChanged} ${here}`);
  expect(end.code, end.said).toBe(0);
  await lab.expectConverged();
}, 900_000);
