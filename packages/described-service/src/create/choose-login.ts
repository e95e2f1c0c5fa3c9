import type { AccessRefused, AccessStep } from '@moult/service';
import type { LoginSurvey } from './login-scripts.js';

/** The kind of login that `access issue` writes. */
export type LoginChoice =
  | { readonly kind: 'own' }
  | { readonly kind: 'shared'; readonly step: AccessStep }
  | AccessRefused;

const refresh = { command: 'build', args: '--refresh' };

/**
 * Decides which login an application gets. `hasOwnLogins`: some application already has one. Pure.
 *
 * Safety rule: an own login is issued only if no node is known to reject it, and the shared one only if a node is known to need it.
 */
export function chooseLogin(
  survey: LoginSurvey,
  { hasShared, hasOwnLogins }: Readonly<Record<'hasOwnLogins' | 'hasShared', boolean>>,
): LoginChoice {
  if (survey.outdated.length > 0) {
    const step = { says: adviseRefresh(survey), next: refresh };
    return hasShared ? { kind: 'shared', step } : refuseOutdated(survey);
  }
  const mayBeOutdated = hasShared && !hasOwnLogins && survey.unreachable.length > 0;
  return mayBeOutdated || survey.offering.length === 0 ? refuseUnreachable(survey) : { kind: 'own' };
}

/** The refusal of a request that needs a newer image on the outdated nodes. Pure. */
export function refuseOutdated(survey: LoginSurvey): AccessRefused {
  return { kind: 'refused', because: `${adviseRefresh(survey)}.`, next: refresh };
}

function adviseRefresh({ outdated }: LoginSurvey): string {
  return `The image of ${outdated.join(', ')} has no logins for single applications. Build a new image, and then apply it`;
}

/** The refusal of a request that needs the unreachable nodes. Pure. */
export function refuseUnreachable({ unreachable }: LoginSurvey): AccessRefused {
  const nodes = unreachable.map(({ node, because }) => `${node} (${because})`).join(', ');
  const because = `Cannot tell which logins these nodes accept, because they are unreachable: ${nodes}.`;
  return { kind: 'refused', because, next: { command: 'status' } };
}
