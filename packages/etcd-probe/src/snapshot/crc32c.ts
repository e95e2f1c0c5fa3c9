/** CRC-32 with Castagnoli's polynomial, reversed; what etcd and RFC 3720 (appendix B.4) use. */
const polynomial = 0x82f63b78;

const table: Uint32Array = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit += 1) value = value & 1 ? (value >>> 1) ^ polynomial : value >>> 1;
  return value;
});

/** Updates a CRC-32C checksum with more bytes. Start with 0. */
export function crc32c(before: number, bytes: Uint8Array): number {
  let value = ~before;
  for (const byte of bytes) value = (table[(value ^ byte) & 255] ?? 0) ^ (value >>> 8);
  return ~value >>> 0;
}
