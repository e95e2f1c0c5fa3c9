import { errorMessage } from '@moult/rolling-upgrade/internal';
import {
  type ClusterConnection,
  type DefinedSettings,
  type OverrideSource,
  redactLog,
  type SettingOverride,
} from '@moult/service';

/** The values inside the running service that take precedence over its definition. There are none only if both lists are empty. */
export interface OverrideReport {
  readonly found: readonly {
    readonly setting: string;
    /** How it was set, such as `ALTER SYSTEM`. */
    readonly source: string;
    readonly nodes: readonly string[];
    /** Null if it may be a secret, or the service does not reveal it. */
    readonly value: string | null;
    /** The value of the definition or its image. Null if it may be a secret. */
    readonly configured: string | null;
    readonly message: string;
  }[];
  /** The sources that could not be read on these nodes. */
  readonly unknown: readonly {
    readonly source: string;
    readonly nodes: readonly string[];
    readonly message: string;
  }[];
}

/** The nodes of a cluster. */
interface QueriedNodes {
  readonly all: readonly string[];
  /** Those whose members respond, in the order in which to query them. */
  readonly responding: readonly string[];
}

/** The overrides of one source on some nodes, or why they are unknown. */
type Reading = { readonly source: OverrideSource; readonly nodes: readonly string[] } & (
  | { readonly overrides: readonly SettingOverride[] }
  | { readonly because: string }
);

/** How many members may fail to answer for the whole cluster before its values count as unknown. Each can take a full deadline. */
const maxFailures = 2;

/** The names of settings that may hold a secret. */
const secretName = /passw|passphrase|pwd|secret|token|credential|jaas|key(?![a-z_.-]*(?:cache|space))/i;

/** Up to 40 characters of numbers and words, or a rate. A command, a URL or a connection string, which may contain a secret, has other characters. */
const plainValue = /^(?=.{0,40}$)[\w.+-]*(?:, ?[\w.+-]+)*(?:\/s)?$/;

/** A number with the name under which it was set, because a setting can have synonyms with other units. */
const namedNumber = /^[\w.-]{1,60}=-?\d{1,20}$/;

/** Queries the members for the values that override the definition. Changes nothing, and never rejects. */
export async function readOverrides(
  sources: readonly OverrideSource[],
  connection: ClusterConnection,
  nodes: QueriedNodes,
  settings: DefinedSettings,
): Promise<OverrideReport> {
  const readings = sources.map(async (source) => {
    const read = (node: string): Promise<Reading | null> => readMember(source, connection, node, settings);
    if (source.scope === 'cluster') return [await readCluster(source, nodes, read)];
    const silent = nodes.all.filter((node) => !nodes.responding.includes(node));
    const answers = await Promise.all(nodes.all.filter((node) => !silent.includes(node)).map(read));
    return [
      ...answers.filter((one) => one !== null),
      ...silent.map((node) => ({ source, nodes: [node], because: 'the member does not respond' })),
    ];
  });
  return summarize((await Promise.all(readings)).flat());
}

/** The report if no member could be queried at all. Pure. */
export function reportUnread(
  sources: readonly OverrideSource[],
  nodes: readonly string[],
  because: string,
): OverrideReport {
  return summarize(sources.map((source) => ({ source, nodes, because: redactLog(because) })));
}

/** A warning for each entry of a report. Pure. */
export function listOverrideWarnings(report: OverrideReport | undefined): readonly string[] {
  return [...(report?.found ?? []), ...(report?.unknown ?? [])].map(({ message }) => message);
}

async function readMember(
  source: OverrideSource,
  connection: ClusterConnection,
  node: string,
  settings: DefinedSettings,
): Promise<Reading | null> {
  try {
    const overrides = await source.read(connection, node, settings);
    return overrides === null ? null : { source, nodes: [node], overrides };
  } catch (error) {
    // Safety rule: a query that fails is no evidence that nothing is overridden.
    return { source, nodes: [node], because: redactLog(errorMessage(error)) };
  }
}

async function readCluster(
  source: OverrideSource,
  { all, responding }: QueriedNodes,
  read: (node: string) => Promise<Reading | null>,
): Promise<Reading> {
  const failures: Reading[] = [];
  for (const node of responding) {
    const reading = await read(node);
    if (reading === null) continue;
    if ('overrides' in reading) return { ...reading, nodes: all };
    if (failures.push(reading) === maxFailures) break;
  }
  return { source, because: 'no member that can tell responds', ...failures[0], nodes: all };
}

/** Joins the nodes that have the same override, or the same reason why theirs are unknown. */
function summarize(readings: readonly Reading[]): OverrideReport {
  const found = readings.flatMap(({ source, nodes, ...reading }) =>
    'overrides' in reading
      ? reading.overrides.map((one) => ({ source, nodes, remedy: one.remedy, ...hideSecrets(one) }))
      : [],
  );
  const unknown = readings.filter((reading) => 'because' in reading);
  return {
    found: joinNodes(found).map(({ source, nodes, remedy, ...override }) => ({
      ...override,
      source: source.name,
      nodes,
      message: [describeOverride(source, nodes, override), remedy ?? []].flat().join(' '),
    })),
    unknown: joinNodes(unknown).map(({ source, nodes, because }) => ({
      source: source.name,
      nodes,
      message: `Cannot tell whether a setting is overridden by ${source.name} ${describePlace(source, nodes)}: ${because.replace(/\.$/, '')}.`,
    })),
  };
}

function joinNodes<Entry extends { readonly nodes: readonly string[] }>(
  entries: readonly Entry[],
): readonly Entry[] {
  const groups = Map.groupBy(entries, (entry) => JSON.stringify({ ...entry, nodes: undefined }));
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((first) => ({ ...first, nodes: group.flatMap(({ nodes }) => nodes) })),
  );
}

type ShownOverride = Pick<OverrideReport['found'][number], 'configured' | 'setting' | 'value'>;

/** Safety rule: a value is shown only if neither its setting's name nor its form suggests a secret. */
function hideSecrets({ setting, value, configured }: SettingOverride): ShownOverride {
  const isPlain = (one: string): boolean =>
    plainValue.test(one) || (namedNumber.test(one) && !secretName.test(one));
  const isShown = !secretName.test(setting) && [value ?? '', configured].every(isPlain);
  return {
    setting: redactLog(setting),
    value: isShown ? value : null,
    configured: isShown ? configured : null,
  };
}

function describeOverride(
  source: OverrideSource,
  nodes: readonly string[],
  { setting, value, configured }: ShownOverride,
): string {
  const values = value === null || configured === null ? '' : `: it is "${value}", not "${configured}"`;
  return `The setting ${setting} is overridden by ${source.name} ${describePlace(source, nodes)}${values}.`;
}

function describePlace({ scope }: OverrideSource, nodes: readonly string[]): string {
  return scope === 'cluster' ? 'in this cluster' : `on ${nodes.join(', ')}`;
}
