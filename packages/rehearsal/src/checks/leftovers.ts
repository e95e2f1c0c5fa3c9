import type { Check } from '@moult/report/internal';
import type { Leftovers } from '../leftovers/leftovers.js';

const name = 'no resources are left over';

/** Checks that no resource outlived the rehearsal. An environment that was kept on purpose is not checked. Pure. */
export function leftoversCheck(left: Leftovers): readonly Check[] {
  switch (left.kind) {
    case 'nothing':
      return [
        {
          name,
          held: 'yes',
          evidence: 'a search for all created resources found none',
        },
      ];
    case 'some':
      return [{ name, held: 'no', evidence: left.what.join('; ') }];
    case 'not-looked':
      return [{ name, held: 'undecided', evidence: left.because }];
    case 'kept':
      return [];
  }
}
