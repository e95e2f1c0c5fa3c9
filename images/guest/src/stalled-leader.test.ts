// @module-tag programs
import { expect, test } from 'vitest';
import { runFenceCode } from './testing/fence-hook.js';

/** Each peer's address says what is wrong with it. */
const code = `
def query(address):
    if address == 'down':
        raise OSError()
    return stalled_leader.Peer(address, None, address != 'passive')
stalled_leader.has_working_volume = lambda address: address != 'stalled'
print(stalled_leader.decide(stalled_leader.query_peers(given, query)))`;

test.each([
  [['well', 'well'], 'due'],
  [['well', 'passive'], 'due'],
  [['well', 'well', 'well', 'down'], 'due'],
  [['well', 'stalled'], 'blocked stalled does not report a working volume'],
  [['well', 'down'], 'blocked down does not answer'],
  [['well', 'well', 'down'], 'blocked down does not answer'],
  [['passive', 'passive'], 'blocked no other member may lead'],
  [['well'], 'blocked the other members are no majority'],
  [[], 'blocked the other members are no majority'],
])('the decision for a leader with the peers %j is: %s', (peers, decision) => {
  expect(runFenceCode(code, peers)).toBe(decision);
});

/** The source port is left to the kernel, because only root may use the real one. */
const probe = `
import os, socket
peer = socket.socket()
peer.bind(('127.0.0.1', 0))
if given == 'accepts':
    peer.listen()
os.environ['FENCE_PEER_PORT'] = str(peer.getsockname()[1])
stalled_leader.SIGNAL_PORT = 0
print(stalled_leader.has_working_volume('127.0.0.1'))`;

test('only a peer that refuses the probe signals a working volume', () => {
  expect([runFenceCode(probe, 'refuses'), runFenceCode(probe, 'accepts')]).toEqual(['True', 'False']);
});
