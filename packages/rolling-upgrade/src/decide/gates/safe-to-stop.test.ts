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
