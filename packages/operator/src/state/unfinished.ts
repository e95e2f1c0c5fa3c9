import type { RunPurpose, RunRecord } from '@moult/aws/internal';
import type { Progress } from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition } from '@moult/service';
import { memoize } from '../account/memoize.js';
import { operationKinds } from './admit.js';
import {
  observeCurrentRun,
  isRunnerGone,
  type RunRecords,
  type ObservedRun,
  runUnderWay,
} from './current-run.js';
import { readFinalizations, unfinishedFinalization } from './finalization-record.js';
import type { Operation, OperationOf, UnfinishedRun } from './operation.js';
import { isCleanupRecorded } from './records.js';
import { optionOf, renewalUnderWay } from './reread.js';
import { readRestoreBlocker } from './restore-record.js';
import { isSettled, readSecretsNote, type SecretsNote } from './secrets-note.js';
import { readSettingsChange, replaySettings } from './settings-record.js';

/** The records of a cluster's operations. */
export interface OperationSources {
  readonly records: RunRecords;
  /** Absent for an adopted cluster, which has only runs and finalizations. */
  readonly provisioned?: {
    readonly service: ServiceDefinition;
    /** Reads the unfinished resize from Terraform's state. */
    readonly readResize: () => Promise<Pick<OperationOf<'resize'>, 'sizes'> | null>;
    /** Reads the unfinished password rotation from SSM. */
    readonly readPasswords: () => Promise<OperationOf<'passwords'> | null>;
  };
}

/** The options of {@link readUnfinished}. */
export interface ReadOptions {
  /** The kinds to read. Default: all. */
  readonly kinds?: readonly Operation['kind'][];
  /** The last run, if the caller has just read it. */
  readonly last?: ObservedRun;
  /** Whether the caller holds the lease, so that no other process is executing a run. */
  readonly isLeased?: boolean;
}

/** The records that several kinds of operation share. Each is read once. */
interface Reading extends OperationSources {
  readonly readNote: () => Promise<SecretsNote | null>;
  readonly readResize: () => Promise<Pick<OperationOf<'resize'>, 'sizes'> | null>;
  readonly readRun: (purpose: RunPurpose) => Promise<UnfinishedRun | null>;
}

/** Reads a cluster's unfinished operations, in the order of the admission table. Rejects if a record cannot be read, because it may hold one. */
export async function readUnfinished(
  sources: OperationSources,
  { kinds = operationKinds, ...options }: ReadOptions = {},
): Promise<readonly Operation[]> {
  const readNote = memoize(async () =>
    sources.provisioned === undefined ? null : readSecretsNote(sources.records),
  );
  const readAnyRun = memoize(() => readRun(sources.records, options));
  const reading: Reading = {
    ...sources,
    readNote,
    readResize: memoize(async () => (await sources.provisioned?.readResize()) ?? null),
    readRun: async (purpose) => {
      const run = await readAnyRun();
      return run !== null && (await findPurpose(run.record, readNote)) === purpose ? run : null;
    },
  };
  const found = await Promise.all(kinds.map((kind): Promise<Operation | null> => readers[kind](reading)));
  return found.filter((operation) => operation !== null);
}

const readers: {
  readonly [Kind in Operation['kind']]: (reading: Reading) => Promise<OperationOf<Kind> | null>;
} = {
  creation: (reading) => readPlainRun('creation', reading),
  repair: (reading) => readPlainRun('repair', reading),
  upgrade: async (reading) => {
    // An earlier version of Terraform's state may have been restored, which does not show the resize of the current run.
    const unmarked = (await reading.readRun('resize')) !== null && (await reading.readResize()) === null;
    const run = await reading.readRun(unmarked ? 'resize' : 'upgrade');
    return run && { kind: 'upgrade', run };
  },
  rollback: (reading) => readPlainRun('rollback', reading),
  restart: (reading) => readPlainRun('restart', reading),
  resize: async ({ readResize, readRun }) => {
    const resize = await readResize();
    return resize && { kind: 'resize', ...resize, run: await readRun('resize') };
  },
  rotation: readRotation,
  restore: async ({ records, provisioned }) => {
    const entry = provisioned?.service.backup === undefined ? null : await readRestoreBlocker(records);
    return entry && { kind: 'restore', entry };
  },
  finalization: async ({ records }) => {
    const entry = unfinishedFinalization(await readFinalizations(records));
    return entry && { kind: 'finalization', entry };
  },
  passwords: async ({ provisioned }) => (await provisioned?.readPasswords()) ?? null,
  'expired-certificates': async ({ readNote }) =>
    (await readNote())?.expired === undefined ? null : { kind: 'expired-certificates' },
  settings: async ({ records, provisioned }) => {
    const isSupported = provisioned?.service.provisioning?.clusterSettings !== undefined;
    const change = isSupported ? replaySettings(await readSettingsChange(records)) : null;
    return change && { kind: 'settings', change };
  },
  'resize-cleanup': async ({ records, provisioned }) =>
    provisioned?.service.resize?.finish !== undefined && (await isCleanupRecorded(records))
      ? { kind: 'resize-cleanup' }
      : null,
};

async function readPlainRun<Kind extends RunPurpose>(
  kind: Kind,
  reading: Reading,
): Promise<{ readonly kind: Kind; readonly run: UnfinishedRun } | null> {
  const run = await reading.readRun(kind);
  return run && { kind, run };
}

async function readRotation(reading: Reading): Promise<OperationOf<'rotation'> | null> {
  const [note, run] = await Promise.all([reading.readNote(), reading.readRun('rotation')]);
  const service = reading.provisioned?.service;
  if (service === undefined || note === null || (isSettled(note) && run === null)) return null;
  const rotation = renewalUnderWay(service, note);
  const says = note.stage === null ? 'nothing is changed yet' : (rotation?.says(note.stage) ?? note.stage);
  return { kind: 'rotation', run, option: optionOf(service, rotation), says };
}

async function readRun(records: RunRecords, options: ReadOptions): Promise<UnfinishedRun | null> {
  const last = options.last ?? (await observeCurrentRun(records));
  const [record, { kind: phase }] = [runUnderWay(last), last.progress.phase];
  if (record === null || phase === 'finished') return null;
  const isStopped = phase === 'paused' || phase === 'halted' || options.isLeased === true;
  const hasRunner = !isStopped && !(await isRunnerGone(records, last));
  return { record, phase, hasRunner, isConverting: isConverting(last.progress) };
}

/** A rollback converts the data first. */
function isConverting({ plan, subjects }: Progress): boolean {
  return (
    plan?.conversion?.way === 'back' || Object.values(subjects).some(({ steps }) => 'convert-data' in steps)
  );
}

/** The purpose of a run that no rotation has begun, by its intent. */
export const purposeByIntent: Readonly<Record<RunRecord['intent'], RunPurpose>> = {
  create: 'creation',
  heal: 'repair',
  upgrade: 'upgrade',
  rollback: 'rollback',
  scale: 'resize',
  restart: 'restart',
};

/**
 * The purpose of a run. If it has none yet, or an earlier version has omitted it, an upgrade that keeps the image while secrets change is a
 * rotation, whichever command has begun it.
 */
export async function findPurpose(
  record: Pick<RunRecord, 'intent' | 'keepsImage' | 'purpose'>,
  readNote: Reading['readNote'],
): Promise<RunPurpose> {
  if (record.purpose !== undefined) return record.purpose;
  const note = record.intent === 'upgrade' && record.keepsImage === true ? await readNote() : null;
  return note === null || isSettled(note) ? purposeByIntent[record.intent] : 'rotation';
}
