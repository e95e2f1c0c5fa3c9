import { listFailedMembers } from '../decide/failed-members.js';
import { imageCheckSteps, nodesToCheck } from '../decide/gates/image-fits-data.js';
import {
  excused,
  expectedMembers,
  keyOf,
  movesOf,
  type NodeSite,
  nodeSite,
  type Situation,
} from '../decide/site.js';
import { findWork } from '../decide/work.js';
import { subjectOf } from '../journal/progress.js';
import { nameLatestMember } from '../journal/successors.js';
import { errorMessage } from '../model/error-message.js';
import { FailureWatch, type MemberFailure } from '../model/failures.js';
import { answerOf } from '../model/health.js';
import type { ImageCheck, ImageChecks } from '../model/image-check.js';
import type { ServiceDriver } from './service-driver.js';

type CheckImage = NonNullable<ServiceDriver['checkImage']>;

/** The text about running work changes at most this often (ms), because every change is printed. */
const reportMs = 10_000;

/** Follows work that spans observations. Nothing is journaled: the next runner checks and measures again. */
export class Monitor {
  /** When a driver's download last made progress. */
  downloadedAt = 0;
  readonly #furthest = new Map<string, number>();
  readonly #checks = new Map<string, { isDue: boolean; result?: ImageChecks }>();
  readonly #failureWatch = new FailureWatch();
  #failures: readonly MemberFailure[] = [];
  #measuredAt = 0;
  #advancedAt = 0;
  #report = { at: 0, says: [] as readonly string[] };

  /** Starts the image checks that are due, and returns all results so far. */
  update(
    situation: Situation,
    { checkImage, rules }: ServiceDriver,
  ): Pick<Situation, 'downloadedAt' | 'failures' | 'imageChecks' | 'work'> {
    if (situation.observation.at !== this.#measuredAt) this.#measure({ ...situation, rules });
    return {
      downloadedAt: this.downloadedAt,
      work: { advancedAt: this.#advancedAt, says: this.#report.says },
      failures: this.#failures,
      imageChecks: checkImage && this.#collectChecks(situation, checkImage),
    };
  }

  #measure(situation: Situation): void {
    const { at } = situation.observation;
    const work = findWork(situation);
    this.#measuredAt = at;
    const advancing = new Set<string>();
    for (const { node, task, done } of work) {
      const before = this.#furthest.get(`${node} ${task}`);
      if (before !== undefined && done <= before) continue;
      this.#furthest.set(`${node} ${task}`, done);
      this.#advancedAt = at;
      if (before !== undefined) advancing.add(node);
    }
    // Safety rule: a member that makes progress has not failed, whatever else is reported of it.
    const failed = listFailedMembers(situation).filter(({ node }) => !advancing.has(node));
    this.#failures = this.#failureWatch.confirm(at, failed);
    const says = [...new Set(work.map((one) => `${one.node}: ${one.says}`))];
    if (at - this.#report.at >= reportMs || says.length !== this.#report.says.length)
      this.#report = { at, says };
  }

  #collectChecks(situation: Situation, checkImage: CheckImage): ReadonlyMap<string, ImageChecks> {
    const { plan, progress, observation } = situation;
    const results = new Map<string, ImageChecks>();
    for (const move of movesOf(situation))
      for (const step of imageCheckSteps) {
        const state = subjectOf(progress, move.node).steps[step];
        if (state === undefined || state.kind === 'passed') continue;
        const here = nodeSite(situation, move);
        const nodes = nodesToCheck(here, step);
        // A repeated step has another start time, and may concern another instance.
        const id = JSON.stringify([move.node, step, state.at, nodes]);
        const check = this.#checks.get(id) ?? { isDue: true };
        this.#checks.set(id, check);
        if (check.result !== undefined) results.set(keyOf(move.node, step), check.result);
        const member = nameLatestMember(progress, move.node);
        if (!check.isDue || answerOf(observation, member, plan.settings.freshMs) === null) continue;
        check.isDue = false;
        void checkImages(here, nodes, checkImage).then((result) => {
          check.result = result;
          check.isDue = [...result.values()].some((one) => typeof one === 'string');
        });
      }
    return results;
  }
}

/** Checks the images of some nodes and, only if one lacks something, those of the other members for comparison. */
async function checkImages(
  here: NodeSite,
  nodes: readonly string[],
  checkImage: CheckImage,
): Promise<ImageChecks> {
  const check = async (node: string): Promise<readonly [string, ImageCheck | string]> => [
    node,
    await Promise.resolve(node).then(checkImage).catch(errorMessage),
  ];
  const own = await Promise.all(nodes.map(check));
  const isLacking = own.some(
    ([, one]) => typeof one !== 'string' && one.requirements.some(({ problem }) => problem !== undefined),
  );
  const exempt = new Set([...nodes, ...excused(here)]);
  const others = isLacking ? expectedMembers(here).filter((node) => !exempt.has(node)) : [];
  return new Map([...own, ...(await Promise.all(others.map(check)))]);
}
