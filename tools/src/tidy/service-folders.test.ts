import { expect, test } from 'vitest';
import { serviceFolders } from './service-folders.js';

/** Checks a line in a script that treats `$data` and `$run` as folders of the user `kv`. */
function check(line: string) {
  const text = ['as_kv rm -f "$data/lock"', 'echo | write_file "$run/config"', line].join('\n');
  return serviceFolders([{ path: 'images/kv/files/configure', text }]);
}

test.each([
  'echo 17 >"$data/major"',
  'failure_in <"$run/order.log"',
  'if is_whole; then rm -rf "${data:?}/$major"; fi',
  'before=$(cat "$data/before")',
  'as_kv true && chgrp kv "$run/config"',
  `sed -n 's/a|b//p' "$run/log"`,
])('root may not run %s', (line) => {
  expect(check(line)).toMatchObject([{ line: 3 }]);
});

test.each([
  '[ ! -e "$data/15" ] || as_kv rm -rf "${data:?}/15"',
  'install -d -o kv "$data" "$run"',
  'cat "$secrets/password" | as_kv tee "$run/password"',
])('root may run %s', (line) => {
  expect(check(line)).toEqual([]);
});
