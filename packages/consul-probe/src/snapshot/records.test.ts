import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { selectRecords } from './records.js';

const header = '81a16901';
const bytes = (count: number): string => 'c1'.repeat(count);

/**
 * One value of each MessagePack format. Their payloads consist of MessagePack's invalid type byte, so a parser that miscounts a length
 * fails.
 */
const values = {
  'fixint, nil and booleans in a fixarray': '957fe0c0c2c3',
  fixmap: `81a2${bytes(2)}90`,
  bin: `93c401${bytes(1)}c50100${bytes(256)}c600000002${bytes(2)}`,
  ext: `93c701${bytes(2)}c80001${bytes(2)}c900000001${bytes(2)}`,
  float: `92ca${bytes(4)}cb${bytes(8)}`,
  uint: `94cc${bytes(1)}cd${bytes(2)}ce${bytes(4)}cf${bytes(8)}`,
  int: `94d0${bytes(1)}d1${bytes(2)}d2${bytes(4)}d3${bytes(8)}`,
  fixext: `95d4${bytes(2)}d5${bytes(3)}d6${bytes(5)}d7${bytes(9)}d8${bytes(17)}`,
  str: `93d901${bytes(1)}da0002${bytes(2)}db00000003${bytes(3)}`,
  array: 'dc0002dd000000010102',
  map: 'de000101df000000010203',
};

/** Selects the records of one type, feeding the snapshot's state to the parser one byte at a time. */
async function select(state: string, type: number | 'header'): Promise<string> {
  const chunks = Readable.from([...Buffer.from(state, 'hex')].map((byte) => Buffer.of(byte)));
  return (await buffer(selectRecords(chunks, (one) => one === type))).toString('hex');
}

test.each(Object.entries(values))('a record is selected whole: %s', async (_, value) => {
  const state = `${header}02${value}0d${value}02c0`;
  expect(await select(state, 13)).toBe(`0d${value}`);
  expect(await select(state, 2)).toBe(`02${value}02c0`);
  expect(await select(state, 'header')).toBe(header);
});

test.each(['', `${header}02`, `${header}02a261`, `${header}02c1`])(
  'the state "%s" is rejected',
  async (state) => {
    await expect(select(state, 2)).rejects.toThrow('The state in the snapshot is');
  },
);
