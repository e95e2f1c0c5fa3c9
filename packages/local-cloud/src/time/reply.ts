/** Seconds from 1900, where NTP begins, to 1970. */
const epochSeconds = 2_208_988_800;

const packetBytes = 48;

/** The NTP association modes of client and server packets: https://www.rfc-editor.org/rfc/rfc5905#section-7.3 */
const mode = { client: 3, server: 4 } as const;

/** Builds the NTP reply (RFC 5905) to a request received at `nowMs`; undefined if the packet is not a client request. */
export function timeReply(question: Buffer, nowMs: number): Buffer | undefined {
  const first = question[0] ?? 0;
  if (question.length < packetBytes || (first & 0b111) !== mode.client) return undefined;
  const reply = Buffer.alloc(packetBytes);
  // No leap second, the client's version, and server mode.
  reply.writeUInt8((first & 0b00_111_000) | mode.server, 0);
  // Stratum 4, imitating the Amazon Time Sync Service.
  reply.writeUInt8(4, 1);
  reply.writeUInt8(question.readUInt8(2), 2);
  // The clock is read to a millisecond, which is 2^-10 s.
  reply.writeInt8(-10, 3);
  reply.writeUInt32BE(0x00_00_00_10, 8);
  reply.write('AMZN', 12, 'latin1');
  writeTime(reply, 16, nowMs);
  // Echo the client's transmit timestamp, by which it matches the reply to its request.
  question.copy(reply, 24, 40, 48);
  writeTime(reply, 32, nowMs);
  writeTime(reply, 40, nowMs);
  return reply;
}

function writeTime(packet: Buffer, at: number, ms: number): void {
  packet.writeUInt32BE((Math.floor(ms / 1_000) + epochSeconds) % 2 ** 32, at);
  packet.writeUInt32BE(Math.floor(((ms % 1_000) / 1_000) * 2 ** 32), at + 4);
}
