import { expect, test } from 'vitest';
import { timeReply } from './reply.js';

/** Builds an NTP version 4 request with a client timestamp. */
function question(): Buffer {
  const packet = Buffer.alloc(48);
  packet.writeUInt8(0b00_100_011, 0);
  packet.writeBigUInt64BE(0x0123456789abcdefn, 40);
  return packet;
}

test('a client gets the time together with its own timestamp', () => {
  const reply = timeReply(question(), Date.parse('2026-01-02T03:04:05.500Z'));
  expect(reply?.readUInt8(0)).toBe(0b00_100_100);
  expect(reply?.readBigUInt64BE(24)).toBe(0x0123456789abcdefn);
  for (const at of [16, 32, 40]) {
    expect(new Date(((reply?.readUInt32BE(at) ?? 0) - 2_208_988_800) * 1_000).toISOString()).toBe(
      '2026-01-02T03:04:05.000Z',
    );
    expect(reply?.readUInt32BE(at + 4)).toBe(2 ** 31);
  }
});

test.each([
  ['too short', Buffer.from([0b00_100_011])],
  ['a server reply', Buffer.from([0b00_100_100, ...Array<number>(47).fill(0)])],
])('an invalid request gets no reply: %s', (_, packet) => {
  expect(timeReply(packet, 0)).toBeUndefined();
});
