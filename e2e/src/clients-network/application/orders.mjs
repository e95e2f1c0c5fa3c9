// A sample application. It stores one order after another, records which were acknowledged, and finally verifies them all. It runs on its
// own instance until a file named `stop` exists. `store.mjs` is `etcd.mjs` or `consul.mjs`.
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { close, keys, put } from './store.mjs';

/** Writes atomically, because the test may read the file at any time. */
function tell(name, value) {
  writeFileSync(`${name}.part`, JSON.stringify(value));
  renameSync(`${name}.part`, name);
}

const acknowledged = [];
/** The intervals longer than `pauseMs` without an acknowledged order. */
const pauses = [];
const pauseMs = 200;
let [last, longestPauseMs, refusal] = [Date.now(), 0, null];
for (let order = 0; !existsSync('stop'); order += 1) {
  const key = `orders/${String(order)}`;
  try {
    await put(key, 'paid');
    acknowledged.push(key);
    const now = Date.now();
    longestPauseMs = Math.max(longestPauseMs, now - last);
    if (now - last > pauseMs) pauses.push({ from: last, to: now });
    last = now;
  } catch (error) {
    refusal = error.message;
  }
  tell('progress.json', { writes: acknowledged.length, longestPauseMs, refusal });
  await sleep(50);
}
pauses.push({ from: last, to: Date.now() });
const found = new Set(await keys('orders/'));
tell('result.json', {
  writes: acknowledged.length,
  longestPauseMs,
  pauses,
  lost: acknowledged.filter((key) => !found.has(key)),
});
close();
