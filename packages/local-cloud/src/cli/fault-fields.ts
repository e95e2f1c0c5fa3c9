/** The numeric fields of faults. Other fields stay strings even if they look like numbers. */
const numbers: ReadonlySet<string> = new Set([
  'skip',
  'count',
  'percent',
  'seconds',
  'status',
  'ms',
  'maxMs',
  'scale',
  'bytesPerSecond',
  'operationsPerSecond',
]);

/**
 * Parses a fault field such as `count=3`, `operations=AttachVolume,DetachVolume` or `between=i-…,zone`. The field's name determines its
 * type, and the cloud validates the value. Throws if the text is not `field=value`.
 */
export function parseField(text: string): [string, unknown] {
  const at = text.indexOf('=');
  if (at < 1) throw new Error(`${text} is not of the form field=value.`);
  const [field, value] = [text.slice(0, at), text.slice(at + 1)];
  const listed = value.split(',');
  if (field === 'operations') return [field, listed];
  if (field === 'instanceId' && listed.length > 1) return [field, listed];
  if (field === 'between' || field === 'and') {
    return [field, value === 'everybody-else' ? value : listed.map(parseParty)];
  }
  return [field, numbers.has(field) && /^\d+(\.\d+)?$/.test(value) ? Number(value) : value];
}

/** Parses one party of a network partition: `operator`, an instance id or a zone name. */
function parseParty(text: string): object {
  if (text === 'operator') return { kind: 'operator' };
  return text.startsWith('i-') ? { kind: 'instance', instanceId: text } : { kind: 'zone', zone: text };
}
