import { consulService } from '@moult/cli';
import { Laboratory, phrases, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v1, v2 } = scripts.consul;

/** A block for documentation: nobody comes from there. */
const elsewhere = '203.0.113.7/32';

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
  const created = await lab.type([v1, 'create']);
  if (created.code !== 0) throw new Error(created.said);
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

test('a run that goes on from another address opens SSH to it first, and a plan says what it cannot know', async () => {
  // Killed where it has shut this machine out, as one that moved to another network finds the cluster.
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
