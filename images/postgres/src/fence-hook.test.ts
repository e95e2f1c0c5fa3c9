// @module-tag programs
import { join } from 'node:path';
import { runFenceCode } from '@moult/guest-files/internal/fence-hook';
import { expect, test } from 'vitest';

/** Runs the hook of `pg-1` against the given responses. A request without one times out. */
const code = `
hook = runpy.run_path(${JSON.stringify(join(import.meta.dirname, '../cluster/fence/fence-hook'))})
class Cluster(hook['Cluster']):
    def __init__(self):
        self.name, self.seeds = 'pg-1', ['pg-2', 'pg-3']
    def request(self, url, body=None):
        if given.get(url) is None:
            raise TimeoutError()
        return given[url]
stalled_leader.has_working_volume = lambda address: True
print(hook['assess'](Cluster()))`;

const standby = { state: 'running', role: 'replica', sync_standby: true, patroni: { scope: 'pg' } };
const members = ['pg-1', 'pg-2', 'pg-3'].map((name) => ({ name, peerURLs: [`https://${name}:2380`] }));
const own = '127.0.0.1:8008/patroni';

const setStandbys = (fields: object) => ({
  'pg-2:8008/patroni': { ...standby, ...fields },
  'pg-3:8008/patroni': { ...standby, ...fields },
});
const setLock = (holder: string) => ({
  'pg-2:2379/v3/kv/range': { kvs: [{ value: btoa(holder) }] },
  'pg-3:2379/v3/kv/range': { kvs: [{ value: btoa(holder) }] },
});

test.each<[string, object, string]>([
  ['a primary with two synchronous standbys', {}, 'due'],
  ['a standby', { [own]: standby }, 'follower'],
  ['a hanging Patroni that has the lock', { [own]: null }, 'due'],
  ['a hanging Patroni without the lock', { [own]: null, ...setLock('pg-2') }, 'follower'],
  ['a peer whose etcd is down', { 'pg-3:2379/v3/kv/range': null }, 'blocked pg-3 does not answer'],
  ['a stopped standby', { 'pg-3:8008/patroni': { ...standby, state: 'stopped' } }, 'blocked pg-3 cannot'],
  [
    'a standby that cannot stream',
    { 'pg-3:8008/patroni': { ...standby, sync_standby: false } },
    'blocked pg-3 cannot',
  ],
  ['a paused cluster', setStandbys({ pause: true }), 'blocked pg-2 has Patroni paused'],
  [
    'asynchronous standbys',
    setStandbys({ sync_standby: false, replication_state: 'streaming' }),
    'blocked no other member may lead',
  ],
  ['standbys with nofailover', setStandbys({ tags: { nofailover: true } }), 'blocked no other member'],
])('the decision for %s', (_, changes, decision) => {
  const responses = {
    [own]: { role: 'primary' },
    'pg-3:2379/v3/cluster/member/list': { members },
    ...setStandbys({}),
    ...setLock('pg-1'),
    ...changes,
  };
  expect(runFenceCode(code, responses)).toContain(decision);
});
