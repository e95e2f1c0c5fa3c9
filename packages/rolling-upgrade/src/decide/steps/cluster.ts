import { guardFound } from '../../journal/guard-left.js';
import { holds, notYet, type Verdict } from '../../journal/verdict.js';
import { subjectOf } from '../../journal/progress.js';
import { byId } from '../../model/index-of.js';
import { describeNoGuard } from '../../plan/traits.js';
import { nodesOut, replacementOf, type Site, type Step } from '../site.js';

/**
 * Enables the guard, which stops the service from removing absent members. The previous settings are journaled first, so they survive a
 * crash.
 */
export const setGuard: Step<Site> = {
  name: 'set-guard',
  before: [],
  act: ({ observation, plan }) => {
    const { guard } = observation.service;
    const isNeeded = plan.forms === 'no' && plan.strategy !== 'group';
    return isNeeded && guard.kind === 'off' ? { kind: 'set-guard', found: guard.settings } : null;
  },
  after: [
    ({ observation, plan }) => {
      const { kind } = observation.service.guard;
      if (plan.forms === 'yes') return holds('guard-on', 'no cluster exists yet');
      if (plan.strategy === 'group') return holds('guard-on', 'no member is stopped before its removal');
      if (kind === 'not-needed') return holds('guard-on', describeNoGuard(plan.service));
      return kind === 'on'
        ? holds('guard-on', 'the guard is on')
        : notYet('guard-on', kind === 'off' ? 'the guard is off' : 'the guard could not be read');
    },
  ],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/**
 * Restores the settings that the guard changed. If an abort leaves a node down, the guard stays on: otherwise the service would remove the
 * member, which could not rejoin with its identity. The next plan inherits the settings in `guardLeft`.
 */
export const restoreGuard: Step<Site> = {
  name: 'restore-guard',
  before: [],
  act: (here) => {
    const found = guardFound(here.progress);
    return found === null ? null : { kind: 'restore-guard', settings: found };
  },
  after: [guardRestored],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** After an abort: terminates replacements that were launched ahead and never used. */
export const removeUnused: Step<Site> = terminating(unused);

/** Terminates the spare instances that an earlier run has left. */
export const removeSpares: Step<Site> = terminating(listSpares);

function terminating(list: (here: Site) => readonly string[]): Step<Site> {
  return {
    name: 'remove-unused',
    before: [],
    act: (here) => {
      const [instance] = list(here);
      return instance === undefined ? null : { kind: 'terminate', instance };
    },
    after: [
      (here) => {
        const left = list(here);
        return left.length === 0
          ? holds('none-unused', 'nothing is left over')
          : notYet('none-unused', left.join(', '), { left });
      },
    ],
    acts: 'on-a-fresh-look',
    shownBy: 'a-later-look',
    seen: 'once',
  };
}

/** Safety rule: an instance is no spare unless its node's volume is seen at another one, because a person may have moved it since the plan. */
function listSpares({ plan, observation: { cloud } }: Site): readonly string[] {
  return cloud.instances.flatMap(({ id, node, state }) => {
    if (plan.spares?.includes(id) !== true || state === 'terminated' || state === 'shutting-down') return [];
    const volume = plan.nodes.find(({ name }) => name === node)?.volume ?? '';
    const attachment = byId(cloud.volumes).get(volume)?.attachment;
    return attachment?.kind === 'attached' && attachment.instance !== id ? id : [];
  });
}

function unused({ plan, progress, observation }: Site): readonly string[] {
  return plan.moves
    .filter((move) => subjectOf(progress, move.node).stage === 'before')
    .map((move) => replacementOf(progress, move.node))
    .filter((id) => id !== null)
    .filter((id) => {
      const state = byId(observation.cloud.instances).get(id)?.state;
      return state !== 'terminated' && state !== 'shutting-down';
    });
}

function guardRestored(here: Site): Verdict {
  const on = 'guard-restored';
  const found = guardFound(here.progress);
  if (found === null) return holds(on, 'it was not changed');
  const out = nodesOut(here);
  if (out.length > 0)
    return holds(
      on,
      `${out.join(', ')} is out: automatic removal of members stays off until a run brings it back`,
    );
  const { guard } = here.observation.service;
  if (guard.kind === 'unread' || guard.kind === 'not-needed')
    return notYet(on, 'the guard could not be read');
  const same = Object.entries(found).every(([name, value]) => guard.settings[name] === value);
  return same
    ? holds(on, 'the original settings are restored')
    : notYet(on, 'the settings still differ', guard.settings);
}
