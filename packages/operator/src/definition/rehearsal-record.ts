import { join } from 'node:path';
import { z } from 'zod';
import { digestOf, imageIdentity, type ResolvedCluster, resolvedSchema } from './resolved.js';
import { readJsonFile, writeJsonFile } from './stored-json.js';

/** One side of a rehearsed change. */
interface RehearsedSide {
  readonly definition: ResolvedCluster;
  /** The version that the members reported. */
  readonly serviceVersion: string;
}

/** The evidence that a change passed its rehearsal. This is a stored format. */
export interface RehearsalRecord {
  readonly version: 1;
  /** Null if the image of an adopted cluster passed `check-image`. */
  readonly from: RehearsedSide | null;
  readonly to: RehearsedSide;
  /** The build of Moult that ran it. */
  readonly moult: string;
  /** The name of the scenario, or `check-image`. */
  readonly scenario: string;
  readonly cloud: 'aws' | 'local';
  /** The parts of the definitions that the cloud replaced, a sentence each. */
  readonly substitutions: readonly string[];
  /** ISO 8601. */
  readonly passed: string;
}

/** A change that needs a rehearsal. `from` is null for an adopted cluster. */
export interface RehearsedChange {
  readonly from: ResolvedCluster | null;
  readonly to: ResolvedCluster;
}

const side = z.object({ definition: resolvedSchema, serviceVersion: z.string() });
const schema: z.ZodType<RehearsalRecord> = z.object({
  version: z.literal(1),
  from: side.nullable(),
  to: side,
  moult: z.string(),
  scenario: z.string(),
  cloud: z.enum(['aws', 'local']),
  substitutions: z.array(z.string()),
  passed: z.string(),
});

/** Identifies the parts of a definition that a rehearsal exercises. The instance type, the network and the tags are not among them. Pure. */
function rehearsalKey(definition: ResolvedCluster | null): string {
  if (definition === null) return 'adopted';
  const { name, nodes, strategy, authentication } = definition;
  return digestOf({ name, nodes, strategy, authentication, image: imageIdentity(definition) }).slice(0, 12);
}

/** The default path of a change's record, below Moult's local folder. Pure. */
export function rehearsalPath(home: string, { from, to }: RehearsedChange): string {
  return join(home, 'rehearsals', `${to.name}-${rehearsalKey(from)}-${rehearsalKey(to)}.json`);
}

/** Writes a record to its default path, which it returns, and to `copy` if that is given. */
export async function writeRehearsalRecord(
  home: string,
  record: RehearsalRecord,
  copy?: string,
): Promise<string> {
  const path = rehearsalPath(home, { from: record.from?.definition ?? null, to: record.to.definition });
  await writeJsonFile(path, record);
  if (copy !== undefined) await writeJsonFile(copy, record);
  return path;
}

/** Reads a record. Null if the file does not exist. */
export function readRehearsalRecord(path: string): Promise<RehearsalRecord | null> {
  return readJsonFile(path, schema, 'a rehearsal record');
}

/** The reasons why a record does not cover a change, a sentence each. Empty if it does. Pure. */
export function recordObjections(
  record: RehearsalRecord,
  change: RehearsedChange,
  moult: string,
): readonly string[] {
  const sides = [record.from, record.to].filter((one) => one !== null);
  return [
    ...(rehearsalKey(record.from?.definition ?? null) === rehearsalKey(change.from)
      ? []
      : ['The rehearsal started from another definition than the one that this environment runs.']),
    ...(rehearsalKey(record.to.definition) === rehearsalKey(change.to)
      ? []
      : ['The rehearsal went to another definition than this one.']),
    ...sides.flatMap(({ definition: { service }, serviceVersion }) =>
      serviceVersion === service.version
        ? []
        : [`The rehearsal ran ${service.name} ${serviceVersion} as a substitute for ${service.version}.`],
    ),
    ...(record.moult === moult
      ? []
      : [`The rehearsal ran with Moult ${record.moult}, and this is ${moult}.`]),
  ];
}
