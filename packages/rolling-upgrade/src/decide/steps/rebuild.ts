import { subjectOf } from '../../journal/progress.js';
import { holds, notYet, type Verdict } from '../../journal/verdict.js';
import { fenced } from '../gates/fenced.js';
import { quorumWithoutNode } from '../gates/quorum-without-node.js';
import { identityMatches } from '../gates/replacement.js';
import { volumeHome } from '../gates/volume.js';
import type { NodeSite, Step } from '../site.js';
import { moveAddress } from './move-state.js';

/** Removes the old member from the cluster, discards its data, and registers a new member. */
const rebuildMember: Step<NodeSite> = {
  name: 'rebuild-member',
  before: [fenced, volumeHome, identityMatches, quorumWithoutNode],
  act: ({ node, replacement }) =>
    replacement === null ? null : { kind: 'rebuild-member', instance: replacement, node: node.name },
  after: [memberRebuilt],
  acts: 'on-a-fresh-look',
  shownBy: 'its-answer',
  seen: 'once',
};

/** Safety rule: an image starts its service once it has the volume and the address, so the address moves only after the old data is gone. */
export function withRebuild(steps: readonly Step<NodeSite>[]): readonly Step<NodeSite>[] {
  return steps.flatMap((step) => (step.name === 'move-address' ? [rebuildMember, moveAddress] : [step]));
}

function memberRebuilt({ progress, subject }: NodeSite): Verdict {
  return subjectOf(progress, subject).steps['rebuild-member']?.kind === 'acted'
    ? holds('member-rebuilt', 'the old member is removed, and a new one may join')
    : notYet('member-rebuilt', 'the old member is not replaced yet');
}
