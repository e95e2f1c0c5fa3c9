import type { MemberHealth, MemberNumbers } from './health.js';

/** One member that responded at several of the queried addresses. */
export interface DuplicateMember {
  readonly kind: 'asked-twice';
  readonly member: string;
  /** The labels of those addresses. */
  readonly labels: readonly string[];
}

/** Lists the members that were queried more than once. Pure. */
export function membersAskedTwice(
  members: readonly Pick<MemberHealth<unknown, MemberNumbers>, 'label' | 'member'>[],
): readonly DuplicateMember[] {
  return members.flatMap((one) => {
    const same = members.filter(({ member }) => member === one.member);
    return same.length > 1 && same[0] === one
      ? [{ kind: 'asked-twice', member: one.member, labels: same.map(({ label }) => label) } as const]
      : [];
  });
}
