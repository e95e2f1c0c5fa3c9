import { answersOf } from '@moult/member-probe';
import type { ServiceAlert } from '@moult/rolling-upgrade/internal';
import type { ClusterObservation, MemberFacts } from '../gather/observation.js';
import { synchronousMode } from './judge.js';
import { type ClusterOrigin, formatPatronictl, formatReset } from './printed-commands.js';

/** A warning at this share of the connections leaves room for one more pool. */
const scarceConnections = 0.9;

/** The problems that endanger acknowledged commits or the clients' access while every member is healthy. Pure. */
export function listAlerts(
  seen: ClusterObservation,
  leader: MemberFacts | null,
  origin: ClusterOrigin,
): readonly ServiceAlert[] {
  const members = answersOf(seen);
  return [
    ...warnOfPause(members, origin),
    ...(leader === null ? [] : warnOfAsynchronousReplication(leader)),
    ...members.flatMap((member) => warnOfUndurableSettings(member, origin)),
    ...members.flatMap(warnOfConnections),
  ];
}

/** Any member is asked, because a pause matters most once the primary is gone. */
function warnOfPause(members: readonly MemberFacts[], origin: ClusterOrigin): readonly ServiceAlert[] {
  const patroni = members.find((member) => member.patroni.paused)?.patroni;
  if (patroni === undefined) return [];
  const resume = formatPatronictl(origin, 'resume', patroni.scope);
  const message = `Patroni is paused, so no standby takes over if the primary fails. To resume it, run "${resume}" on ${patroni.name}.`;
  return [{ kind: 'failover-paused', severity: 'critical', message }];
}

function warnOfAsynchronousReplication({ settings }: MemberFacts): readonly ServiceAlert[] {
  if (synchronousMode(settings) !== 'off') return [];
  const message =
    'Replication is asynchronous: a switchover loses nothing, but if the primary fails, its last acknowledged commits can be lost.';
  return [{ kind: 'replication-asynchronous', severity: 'warning', message }];
}

/** A standby counts too, because a failover makes it the primary. */
function warnOfUndurableSettings(
  { patroni: { name }, database: { undurableSettings = {} }, settings }: MemberFacts,
  origin: ClusterOrigin,
): readonly ServiceAlert[] {
  return Object.entries(undurableSettings).flatMap(([setting, value]) => {
    // Without synchronous standbys, `local` has the same effect as `on`.
    if (value === 'local' && synchronousMode(settings) === 'off') return [];
    const effect =
      setting === 'synchronous_commit'
        ? 'a crash or a failover can lose acknowledged commits'
        : 'a power loss can corrupt its data';
    const remedy =
      origin === 'created' ? `To remove the value, run there: ${formatReset(setting)}` : 'Turn it on.';
    const message = `${setting} is ${value} on ${name}, so ${effect}. ${remedy}`;
    return { kind: 'durability-off', severity: 'critical', subject: name, message };
  });
}

function warnOfConnections({ patroni: { name }, database }: MemberFacts): readonly ServiceAlert[] {
  const { used = 0, limit = Infinity } = database.connections ?? {};
  if (used < scarceConnections * limit) return [];
  const isExhausted = used >= limit;
  const effect = isExhausted ? ', and refuses further clients' : '';
  return [
    {
      kind: 'connections-exhausted',
      severity: isExhausted ? 'critical' : 'warning',
      subject: name,
      message: `${name} has ${String(used)} connections of ${String(limit)}${effect}. Close idle ones, or raise max_connections.`,
    },
  ];
}
