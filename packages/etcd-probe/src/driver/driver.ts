import { contextOf, driverFrom } from '@moult/member-probe';
import type { LeaderClaim, Leadership } from '@moult/member-probe/internal';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import type { EtcdClient } from '../client/client.js';
import type { ListedMember } from '../client/members.js';
import { ownName } from '../health/names.js';
import { writeSentinel } from '../sentinel/sentinel.js';
import { saveSnapshot } from '../snapshot/save.js';
import { chooseSnapshotSource } from './snapshot-source.js';
import { etcdObserver } from './observe.js';
import type { EtcdDriverOptions } from './options.js';
import { isTransient } from './outcome.js';

/** The number of consecutive query rounds in one observation: member status, sentinel keys, and data hashes. */
const rounds = 3;

/** The etcd driver. It never adds or removes a member, and needs no removal guard because etcd keeps absent members. */
export function etcdDriver(options: EtcdDriverOptions): ServiceDriver {
  const context = contextOf(options, rounds);
  return driverFrom(context, {
    observer: etcdObserver(context, options.etcdctl),
    leadership,
    writeSentinel: async (client, entry, limits) => {
      const written = await writeSentinel(client, entry, limits);
      return written.kind === 'taken'
        ? { kind: 'refused', because: written.because }
        : written.sentinel.revision;
    },
    backup: async (leader, wanted, limits) => {
      const source = await chooseSnapshotSource(context, leader, wanted.atLeast);
      const origin: Record<string, string> = {};
      const receiveSnapshot: EtcdClient['receiveSnapshot'] = async (sink, more) => {
        const received = await source.receiveSnapshot(sink, more);
        origin['from'] = received.isStaged === true ? `the volume of ${source.label}` : source.label;
        return received;
      };
      const verdict = await saveSnapshot({ receiveSnapshot }, options.snapshots, wanted, limits);
      if (verdict.kind === 'bad') return verdict;
      const hash = verdict.hash.toString(16).padStart(8, '0');
      return { kind: 'good', index: verdict.revision, details: { keys: verdict.keys, hash, ...origin } };
    },
    isTransient,
  });
}

const leadership: Leadership<EtcdClient, LeaderClaim & { readonly members: readonly ListedMember[] }> = {
  claim: async (client, limits) => {
    const status = await client.status(limits);
    if (status.leaderId !== status.memberId) return null;
    const members = await client.members(limits);
    return { name: ownName({ status, members }), term: status.term, members };
  },
  transfer: async ({ node, client, members }, to, limits) => {
    const target = members.find(({ name }) => name === to);
    if (target === undefined)
      return { kind: 'refused', because: `${to} is not among the members of ${node}` };
    if (target.learner) return { kind: 'refused', because: `${to} is a learner and cannot lead` };
    if ((await client.transferLeader(target.id, limits)) !== 'unsupported') return 'requested';
    return { kind: 'refused', because: `${node} cannot transfer leadership, which needs etcd 3.3` };
  },
  confirmedBy: 'old-leader',
};
