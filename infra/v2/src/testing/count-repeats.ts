/**
 * Preloaded into a command with `node --import`. It counts SSH sessions and S3 reads, and writes the counts to the file in
 * `MOULT_TEST_LOOKS` at exit.
 */
import { writeFileSync } from 'node:fs';
import { GetObjectCommand, ListObjectsV2Command, S3Client } from '@aws-sdk/client-s3';
import { SshPool } from '@moult/aws';

/** How often a command repeated the same connection or read. The counts do not depend on the host's speed. */
export interface RepeatCounts {
  /** The most SSH sessions to one member, excluding reconnections after a failure. */
  sessions: number;
  /** The number of reads of the S3 object that points to the cluster's current run. */
  pointer: number;
  /** Reads of a whole journal, excluding incremental reads. */
  journal: number;
  /** Reads of Terraform's state by the command itself. */
  state: number;
}

const counts: RepeatCounts = { sessions: 0, pointer: 0, journal: 0, state: 0 };

type Method = (this: object, ...args: unknown[]) => Promise<unknown>;

/** The SSH pools that connected to each instance. A pool has at most one working session per instance. */
const openers = new Map<unknown, Set<object>>();
const sshPool = SshPool.prototype as unknown as { open: Method };
const { open } = sshPool;
sshPool.open = function (...args) {
  const [instance] = args;
  const known = openers.get(instance) ?? new Set();
  openers.set(instance, known.add(this));
  counts.sessions = Math.max(counts.sessions, known.size);
  return open.apply(this, args);
};

const client = S3Client.prototype as unknown as { send: Method };
const { send } = client;
client.send = function (...args) {
  const [command] = args;
  if (command instanceof GetObjectCommand) {
    const { Key = '' } = command.input;
    if (Key.endsWith('/current.json')) counts.pointer += 1;
    if (/^terraform\/[^/]+\/[^/.]+$/.test(Key)) counts.state += 1;
  }
  if (command instanceof ListObjectsV2Command) {
    const { Prefix = '', StartAfter } = command.input;
    if (/\/journal\/[^/]+\/$/.test(Prefix) && StartAfter === Prefix) counts.journal += 1;
  }
  return send.apply(this, args);
};

process.on('exit', () => writeFileSync(process.env['MOULT_TEST_LOOKS'] ?? '', JSON.stringify(counts)));
