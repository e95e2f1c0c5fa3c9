import type { LogicalSlot } from '../client/logical-slots.js';
import type { ClusterValues, MemberValues } from '../settings/read-settings.js';
import type { DecodingFiles, Succession } from '../slots/judge-copy.js';

/** The size of a WAL segment in bytes. */
const segmentBytes: number = 2 ** 24;

/** A slot whose decoding restarts in the last segment before the WAL position 1/0. */
export const feed: LogicalSlot = {
  name: 'feed',
  database: 'shop',
  plugin: 'pgoutput',
  isInvalid: false,
  restart: 0xff_00_00_28,
  confirmed: 0xff_00_01_00,
  catalogXmin: 700,
  safeBytes: null,
};

/** Patroni's dynamic configuration with the declaration of {@link feed}. */
export const declaringFeed: Readonly<Record<string, unknown>> = {
  slots: { feed: { type: 'logical', database: 'shop', plugin: 'pgoutput' } },
};

const complete: DecodingFiles = {
  slots: [feed],
  sendsFeedback: true,
  fetchesFiles: true,
  position: 2 ** 32 + segmentBytes + 8,
  segmentBytes,
  wal: ['0000000100000000000000FF', '000000020000000100000000', '00000002.history'],
  snapshots: ['0-FF000028.snap'],
};

/** How a primary and its standby differ from a pair with a usable copy of {@link feed}. */
export interface SuccessionChanges {
  readonly copy?: Partial<LogicalSlot>;
  readonly standby?: Partial<DecodingFiles>;
  readonly primary?: Partial<DecodingFiles>;
  readonly protectedXmin?: number | null;
}

/** A primary and its standby. */
export function createSuccession({
  copy,
  standby,
  primary,
  protectedXmin = 690,
}: SuccessionChanges = {}): Succession {
  return {
    primary: { ...complete, ...primary },
    standby: { ...complete, slots: [{ ...feed, ...copy }], ...standby },
    protectedXmin,
  };
}

/** The settings of `pg-1`, the primary, and two standbys. */
export function createClusterValues(
  changes: (node: string) => Partial<MemberValues> = () => ({}),
  config: ClusterValues['config'] = {},
): ClusterValues {
  const createMember = (node: string): MemberValues => ({
    node,
    isPrimary: node === 'pg-1',
    slots: [],
    sendsFeedback: true,
    fetchesFiles: true,
    values: {},
    parameters: {},
    pendingRestart: [],
    needed: { max_replication_slots: 2 },
    databases: ['postgres', 'shop'],
    maxSlots: 10,
    major: 17,
    ...changes(node),
  });
  const primary = createMember('pg-1');
  return { primary, members: [primary, createMember('pg-2'), createMember('pg-3')], config };
}
