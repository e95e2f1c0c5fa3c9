import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { ConfiguredSettings, OverrideSource, SettingOverride } from '@moult/service';
import { z } from 'zod';
import type { Description } from '../format/description.js';
import { evaluateJson } from '../format/expression.js';
import type { DescribedOverrides } from '../format/overrides.js';
import { isRecipient } from './collect.js';
import { DescribedMember } from './member.js';
import { queryLimits } from './query.js';

const text = z.unknown().transform(formatValue);

const rowsSchema = z.union([
  z.array(z.object({ name: z.string(), value: text.optional(), configured: text.optional() })),
  z
    .record(z.string(), text)
    .transform((values) => Object.entries(values).map(([name, value]) => ({ name, value }))),
]);

/** A value that was set at run time. `configured` is the one in the member's own configuration. */
interface Row {
  readonly name: string;
  readonly value?: string | undefined;
  readonly configured?: string | undefined;
}

/** Builds the sources of a description's `overrides`. */
export function buildOverrideSources(description: Description): readonly OverrideSource[] {
  return (description.overrides ?? []).map((entry) => ({
    name: entry.source,
    scope: entry.list.shared === true ? 'cluster' : 'member',
    read: async (connection, node, { service }) => {
      const member = await DescribedMember.open(description, connection, node);
      const limits = queryLimits({ description, connection });
      if (!(await isRecipient(description, entry.list, member, limits))) return null;
      const rows = selectRows(entry, await member.ask(entry.list, limits), member);
      return findOverrides(rows, service).map(({ setting, value, configured }) => ({
        setting,
        value: value === null ? null : member.redact(value),
        configured: member.redact(configured),
        ...(entry.remedy !== undefined && { remedy: entry.remedy }),
      }));
    },
  }));
}

/** Throws for any other result than names with values, so that a missing value never reads as an empty list. */
function selectRows(
  { values = 'answer' }: DescribedOverrides,
  answer: unknown,
  member: DescribedMember,
): readonly Row[] {
  let selected: unknown;
  try {
    selected = evaluateJson({ answer }, values);
  } catch (error) {
    // oxlint-disable-next-line preserve-caught-error -- The cause may quote a secret.
    throw new Error(`values: ${member.redact(errorMessage(error))}`);
  }
  const { data: rows } = rowsSchema.safeParse(selected);
  if (rows === undefined) throw new Error('values gives neither a map nor a list of maps with a name');
  return rows;
}

/** The definition comes before the member's configuration, because a plan must show that an edit of it would have no effect. */
function findOverrides(rows: readonly Row[], settings: ConfiguredSettings): readonly SettingOverride[] {
  return rows.flatMap(({ name, value, configured: own }) => {
    const configured = Object.hasOwn(settings, name) ? formatValue(settings[name]) : own;
    if (configured === undefined || configured === value) return [];
    return [{ setting: name, value: value ?? null, configured }];
  });
}

function formatValue(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  return typeof value === 'string' ? value : JSON.stringify(value);
}
