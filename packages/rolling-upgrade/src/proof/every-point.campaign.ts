import { crashMatrix } from '../test-support/crash-matrix.js';
import { memberLost } from '../test-support/lost-member.js';
import { races } from '../test-support/race.js';
import { ringOf } from '../test-support/ring.js';

crashMatrix('swap', 5);
crashMatrix('replace', 5);
crashMatrix('replace-root-volume', 5);
crashMatrix('restart', 5, undefined, { inPlace: { script: 'a'.repeat(64), reboot: true } });
crashMatrix('restart', 6, undefined, { ...ringOf(6), inPlace: { reboot: true } });
crashMatrix('group', 5);
for (const strategy of ['swap', 'replace', 'replace-root-volume'] as const)
  memberLost(strategy, 3, { every: 1, of: 'each member' });
memberLost('swap', 5, { every: 2, of: 'the next in turn' });
races(1_000);
crashMatrix('swap', 6, undefined, ringOf(6));
crashMatrix('replace', 6, undefined, ringOf(6));
crashMatrix('swap', 9, { first: 1, every: 3 }, ringOf(9));
