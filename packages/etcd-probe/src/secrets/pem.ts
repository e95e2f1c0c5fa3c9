import { certificatesIn } from '@moult/member-probe/internal/certificates';

export { certificatesIn, keptAuthoritiesIn, together } from '@moult/member-probe/internal/certificates';

/**
 * Extracts the last certificate of each CA from a PEM text of CAs with their keys. If a CA's validity was extended, that is the extended
 * certificate, which members trust. Pure.
 */
export function trustedIn(text: string): readonly string[] {
  const each = text.match(/-----BEGIN PRIVATE KEY-----[^]*?(?=-----BEGIN PRIVATE KEY-----|$)/g) ?? [];
  return each.flatMap((one) => certificatesIn(one).slice(-1));
}
