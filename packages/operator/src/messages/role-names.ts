import type { ServiceDefinition } from '@moult/service';

/** A service's names for the leader and the followers; undefined if it uses these. */
export type RoleNames = ServiceDefinition['roleNames'];

/** Rewrites one of the engine's sentences in a service's terms. Only whole phrases match, so a node named `leader-1` keeps its name, and so does Patroni's leader lock. Pure. */
export function renameRoles(text: string, roles: RoleNames): string {
  if (roles === undefined) return text;
  return text
    .replaceAll(/(?<=\b(?:[Tt]he|a|no|one|voters,) )leader(?![\w-]| lock)/g, () => roles.leader)
    .replaceAll(/(?<= )leads(?=$|[,;]| again)/g, () => `is the ${roles.leader}`)
    .replaceAll('a follower costs no election', () => `a ${roles.follower} causes no failover`)
    .replaceAll('so leadership moves', 'so its role moves')
    .replaceAll('healthy voter', 'healthy member')
    .replaceAll(/(?<=\b(?:a|no|lists \d+) )voter(?=s?(?![\w-]))/g, 'member')
    .replaceAll(/, term \d+(?: \(\+\d+\))?/g, '');
}

/**
 * Like {@link renameRoles}, for a message that may quote a log, a hook or a service's error. Quoted text follows a colon, so only the text
 * before the first colon is rewritten. The colon of "attempted 3 times:" does not count, because the engine's reason follows it. Pure.
 */
export function renameRolesInMessage(text: string, roles: RoleNames): string {
  return text.replace(/^.*?(?=(?<!attempted \d+ times): |$)/s, (head) => renameRoles(head, roles));
}
