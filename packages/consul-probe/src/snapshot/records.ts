/** The types of the records that Moult reads. Consul never renumbers them (`MessageType` in `agent/structs`). */
export const recordTypes = {
  registration: 0,
  key: 2,
  session: 3,
  caRoot: 13,
  caKey: 14,
  caConfiguration: 15,
  token: 17,
} as const;

/** The layout of a MessagePack value after its first byte. https://github.com/msgpack/msgpack/blob/master/spec.md#formats */
interface Format {
  /** The width of the value's length field in bytes. Zero if it has none. */
  readonly width: number;
  /** The number of bytes that follow regardless of the value's length field. */
  readonly fixed: number;
  /** The number of nested values per unit of the length field: 1 for an array, 2 for a map. Zero if the length counts bytes. */
  readonly nested: number;
}

const scalar = (fixed: number): Format => ({ width: 0, fixed, nested: 0 });
const sized = (width: number, fixed = 0, nested = 0): Format => ({ width, fixed, nested });

/** The formats from 0xc0 to 0xdf, in order. */
const formats: readonly (Format | null)[] = [
  scalar(0), // nil
  null, // never used
  scalar(0), // false
  scalar(0), // true
  ...[1, 2, 4].map((width) => sized(width)), // bin
  ...[1, 2, 4].map((width) => sized(width, 1)), // ext
  ...[4, 8, 1, 2, 4, 8, 1, 2, 4, 8].map(scalar), // float, uint, int
  ...[2, 3, 5, 9, 17].map(scalar), // fixext
  ...[1, 2, 4].map((width) => sized(width)), // str
  ...[2, 4].map((width) => sized(width, 0, 1)), // array
  ...[2, 4].map((width) => sized(width, 0, 2)), // map
];

/** The end of the value's own bytes, and the number of nested values that follow them. The end may lie beyond the buffer. */
function readHead(bytes: Buffer, at: number): { readonly end: number; readonly values: number } {
  const marker = bytes.readUInt8(at);
  const next = at + 1;
  if (marker < 0x80 || marker >= 0xe0) return { end: next, values: 0 };
  if (marker < 0x90) return { end: next, values: 2 * (marker - 0x80) };
  if (marker < 0xa0) return { end: next, values: marker - 0x90 };
  if (marker < 0xc0) return { end: next + marker - 0xa0, values: 0 };
  const format = formats[marker - 0xc0] ?? null;
  if (format === null) throw new Error('The state in the snapshot is not MessagePack.');
  const { width, fixed, nested } = format;
  const end = next + width + fixed;
  const length = width === 0 || end > bytes.length ? 0 : bytes.readUIntBE(next, width);
  return nested === 0 ? { end: end + length, values: 0 } : { end, values: nested * length };
}

/** The end of the MessagePack value that starts at `start`, or null if the buffer holds only part of it. */
function valueEnd(bytes: Buffer, start: number): number | null {
  let at = start;
  for (let pending = 1; pending > 0; pending -= 1) {
    if (at >= bytes.length) return null;
    const { end, values } = readHead(bytes, at);
    at = end;
    pending += values;
  }
  return at <= bytes.length ? at : null;
}

/**
 * Selects records of a snapshot's `state.bin`, byte for byte. The file is a MessagePack header, then records of one type byte and one
 * MessagePack value each (`ReadSnapshot` in Consul's `agent/consul/fsm`). Rejects if the state is malformed or truncated.
 */
export async function* selectRecords(
  state: AsyncIterable<Uint8Array>,
  isSelected: (type: number | 'header', record: Buffer) => boolean,
): AsyncGenerator<Buffer> {
  let rest = Buffer.alloc(0);
  let isHeader = true;
  for await (const chunk of state) {
    rest = Buffer.concat([rest, chunk]);
    const selected: Buffer[] = [];
    for (let end = valueEnd(rest, isHeader ? 0 : 1); end !== null; end = valueEnd(rest, 1)) {
      const record = rest.subarray(0, end);
      if (isSelected(isHeader ? 'header' : rest.readUInt8(0), record)) selected.push(record);
      rest = rest.subarray(end);
      isHeader = false;
    }
    if (selected.length > 0) yield Buffer.concat(selected);
  }
  if (isHeader || rest.length > 0) throw new Error('The state in the snapshot is truncated.');
}
