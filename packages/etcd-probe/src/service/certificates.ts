import { issueForNames, writeAllStages } from '@moult/member-probe/internal/certificates';
import type { CertificateSupport, Rotation } from '@moult/service';

/** Replaces expired certificates by writing all stages of their rotation at once. `units` are those that use them. */
export function createCertificateSupport(rotation: Rotation, units: readonly string[]): CertificateSupport {
  return {
    // During a rotation, members may still use the old set, of which only a copy is stored.
    isCertificate: (name) => /^((renewal-old-)?operator$|client-ca$|peer-|server-)/.test(name),
    reissue: (secrets, context) => writeAllStages(rotation, secrets, context),
    units,
    issueForNames,
  };
}
