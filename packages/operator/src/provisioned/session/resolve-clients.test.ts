import type { ClientPort, ClusterDescription } from '@moult/cluster-stack/internal';
import { expect, test } from 'vitest';
import { clientLines, clientRefusals, clientsOf, clientsText } from './resolve-clients.js';

const rpc: ClientPort = { name: 'rpc', port: 8300, protocol: 'tcp' };
const gossip: ClientPort = { name: 'gossip', port: 8301, protocol: 'udp', ways: 'both' };
const ports = [rpc, gossip];
const open: Pick<ClusterDescription, 'clients' | 'securityGroupId'> = {
  securityGroupId: 'sg-members',
  clients: { securityGroupId: 'sg-clients', ports: [rpc], from: ['10.20.0.0/16'] },
};
const never = { securityGroupId: 'sg-members' };

test('an omitted flag keeps the clients, and the ports are those of the release', () => {
  expect(clientsOf({ asked: undefined, current: null, ports })).toBeUndefined();
  expect(clientsOf({ asked: undefined, current: never, ports })).toBeUndefined();
  expect(clientsOf({ asked: undefined, current: open, ports })).toEqual({ ports, from: ['10.20.0.0/16'] });
});

test("group alone allows only the clients' security group", () => {
  expect(clientsOf({ asked: ['group'], current: open, ports })).toEqual({ ports, from: [] });
});

test('a group that is always allowed gets no second rule', () => {
  const asked = ['group', 'sg-members', 'sg-clients', 'sg-theirs', 'sg-theirs'];
  expect(clientsOf({ asked, current: open, ports })).toEqual({ ports, from: ['sg-theirs'] });
});

test('none closes every port, and a cluster that was closed stays so', () => {
  const closed = { ports: [], from: [] };
  expect(clientsOf({ asked: ['none'], current: open, ports })).toEqual(closed);
  expect(clientsOf({ asked: ['none'], current: never, ports })).toBeUndefined();
  const current = { ...never, clients: { securityGroupId: 'sg-clients', ...closed } };
  expect(clientsOf({ asked: undefined, current, ports })).toEqual(closed);
  expect(clientsText(closed)).toBe('none');
});

test('a release without ports for clients is refused, unless they are to be closed', () => {
  const says = ['infra-v0 has no client ports, so --clients cannot be used.'];
  expect(clientRefusals({ asked: ['group'], current: null, ports: undefined }, 'infra-v0')).toEqual(says);
  expect(clientRefusals({ asked: ['none'], current: null, ports: undefined }, 'infra-v0')).toEqual([]);
  expect(clientRefusals({ asked: ['group'], current: null, ports }, 'infra-v0')).toEqual([]);
});

test("the output names the clients' group, and the inbound rules that other clients need", () => {
  const clients = { securityGroupId: 'sg-clients', ports, from: ['sg-theirs'] };
  expect(clientLines({ ...never, clients })).toEqual([
    'applications: give their machines the security group sg-clients',
    'machines of sg-theirs must allow inbound 8301/udp from sg-members and sg-clients',
  ]);
  expect(clientLines({ ...never, clients: { ...clients, from: [] } })).toHaveLength(1);
  expect(clientLines(never)).toEqual([]);
});
