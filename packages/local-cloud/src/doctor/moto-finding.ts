import { oldestMoto, testedMoto } from '../moto/find.js';
import { isTooOld } from '../moto/version.js';
import { missing, partly, works, type Finding } from './finding.js';

/** The result of looking for moto on this host and starting it. */
export type MotoFacts =
  | { readonly kind: 'absent' }
  /** `version` is undefined if it cannot be determined. */
  | { readonly kind: 'serves'; readonly source: string; readonly version: string | undefined }
  | { readonly kind: 'fails'; readonly source: string; readonly why: string };

const install = `pip install "moto[server]==${testedMoto}" in a virtual environment; moult local-cloud up does that itself`;

/**
 * Reports whether moto is usable. An outdated or broken moto prevents a cloud from starting; a missing one does not, because startup pulls
 * its container image.
 */
export function moto(found: MotoFacts): Finding {
  switch (found.kind) {
    case 'absent':
      return partly('moto', 'Not installed; the first start pulls its image.', install);
    case 'fails':
      return missing('moto', `${found.source} failed to start: ${found.why}`, install);
    case 'serves':
      if (!isTooOld(found.version)) {
        return works('moto', `${found.source}, ${found.version ?? 'unknown version'}.`);
      }
      return missing(
        'moto',
        `${found.source} is version ${String(found.version)}; ${oldestMoto} or newer is needed.`,
        install,
      );
  }
}
