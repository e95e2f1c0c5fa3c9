import * as memberProbe from '@moult/member-probe/internal';
import { expect, test, vi } from 'vitest';
import { consul } from '../service/index.js';

test("the driver stores its snapshots with the run's key", () => {
  using store = vi.spyOn(memberProbe, 'snapshotFolder');
  const snapshotKey = () => Promise.reject(new Error('not used'));
  const connection = { nodes: [], now: Date.now } as never;
  const rules = consul.rules({ members: [], guard: { kind: 'not-needed' }, unsafe: [] }, '1.8.7');
  consul.driver({ connection, rules, snapshots: '/nowhere', snapshotKey });
  expect(store).toHaveBeenCalledWith('/nowhere', '.snap', snapshotKey);
});
