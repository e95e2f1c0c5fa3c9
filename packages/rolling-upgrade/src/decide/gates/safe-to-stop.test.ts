import { expect, test } from 'vitest';
import { atStep, silence } from '../../test-support/at-step.js';

test('an SSH timeout does not skip the check for a member that was planned as unhealthy', async () => {
  const at = await atStep('take-down', { strategy: 'replace-root-volume' });
  const decision = at.decide((seen, plan) => {
    plan.service.checksStop = true;
    Object.assign(plan.moves[0] ?? {}, { place: 'unhealthy' });
    Object.assign(at.progress.subjects['kv-1']?.steps ?? {}, { 'before-stop': { kind: 'passed' } });
    silence(seen, 'kv-1');
    for (const guest of seen.guests) guest.answer = { kind: 'silent', because: 'timeout' };
  });
  expect(decision).toMatchObject({ kind: 'wait', waits: [{ for: [{ on: 'safe-to-stop' }] }] });
});

/** The decision at the stop of a member that does not answer, although its service runs or, with `crash`, is about to be restarted. */
async function decideForCrashing(stopBlockers: readonly string[] | undefined, isRestarting = false) {
  const at = await atStep('take-down');
  return at.decide((seen, plan) => {
    plan.service.checksStop = true;
    Object.assign(at.progress.subjects['kv-1']?.steps ?? {}, { 'before-stop': { kind: 'passed' } });
    silence(seen, 'kv-1');
    Object.assign(seen.service.members[0]?.answer ?? {}, stopBlockers && { stopBlockers });
    for (const { answer } of isRestarting ? seen.guests : [])
      Object.assign(answer, { crash: { kind: 'restarting', log: '' } });
  });
}

const waitsForCheck = { kind: 'wait', waits: [{ for: [{ on: 'safe-to-stop' }] }] };

test('a crashing member is stopped once a healthy one has found that safe', async () => {
  expect(await decideForCrashing(undefined)).toMatchObject(waitsForCheck);
  expect(JSON.stringify(await decideForCrashing([]))).toContain('"stop-service"');
});

test.each([false, true])(
  "a peer's objection keeps a crashing member, even between two starts: %s",
  async (isRestarting) => {
    const decision = await decideForCrashing(['orders-0 needs it'], isRestarting);
    expect(decision).toMatchObject(waitsForCheck);
    expect(JSON.stringify(decision)).toContain('orders-0 needs it');
  },
);
