import { contextOf } from '@moult/member-probe';
import { runAtLeader, findLeader, outcomeOfError, reasonOf } from '@moult/member-probe/internal';
import { done } from '@moult/rolling-upgrade';
import type { Finalization } from '@moult/service';
import { memberOf } from '../client/connect.js';
import { acknowledged } from '../client/member.js';
import { isTransient } from '../client/refusal.js';
import { readCompatibility, readVersion } from '../client/server.js';
import { readPrimaryView } from '../driver/driver.js';
import { byAge, compatibilityFact, seriesOf } from '../driver/rules.js';

/** Raises the feature compatibility version to the series that the members run. */
export const finalization: Finalization = {
  pending: ({ members, facts }) => {
    const versions = members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : []));
    const target = seriesOf(versions.toSorted(byAge).at(-1) ?? '');
    const compatibility = facts?.[compatibilityFact];
    if (target === null || compatibility === undefined || compatibility === target) return null;
    const [old = compatibility] = compatibility.split(' ');
    return {
      target,
      change: `raise ${compatibilityFact} from ${old} to ${target}`,
      consequence: `MongoDB ${old} cannot open the data afterwards, so a rollback becomes impossible.`,
    };
  },
  apply: (connection, target, call) => {
    const { nodes, now } = connection;
    const context = contextOf(
      { nodes, now, connect: (node: string) => memberOf(connection, node).locate(), timing: connection },
      1,
    );
    const rules = {
      find: (signal: AbortSignal) => findLeader(context, signal, readPrimaryView),
      outcomeOf: (error: unknown) => outcomeOfError(error, isTransient),
    };
    return runAtLeader(context, call, rules, async (primary, limits) => {
      // Safety rule: verify every member's version before raising the feature compatibility version. MongoDB does not check this, and would
      // cut off a member that still runs the old version.
      for (const { name } of primary.members) {
        if (!nodes.includes(name))
          return { kind: 'refused', because: `the member ${name} is not a node of this cluster` };
        const version = await readVersion(memberOf(connection, name), limits);
        if (seriesOf(version) !== target)
          return { kind: 'refused', because: `${name} runs ${version}, not ${target}` };
      }
      const send = { setFeatureCompatibilityVersion: target, confirm: true };
      try {
        await memberOf(connection, primary.node, 'moult-finalize').run({ send, reply: acknowledged }, limits);
        return done();
      } catch (error) {
        // Read the feature compatibility version again after an error. The command can fail halfway, and reporting a refusal would wrongly
        // imply that nothing changed.
        const found = await readCompatibility(primary.client, limits).catch(() => [target]);
        return found.includes(target)
          ? { kind: 'unknown', because: reasonOf(error) }
          : rules.outcomeOf(error);
      }
    });
  },
};
