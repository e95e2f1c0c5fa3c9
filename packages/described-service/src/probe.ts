import { memberDeadlineMs } from '@moult/member-probe/internal';
import type { ServiceDefinition } from '@moult/service';
import type { Description } from './format/description.js';
import { isRecipient } from './members/collect.js';
import { DescribedMember } from './members/member.js';

/** The capability to measure downtime, if the description has a marker. `timeoutMs` is the limit of one write. */
export function probeOf(
  description: Description,
  timeoutMs: number,
): Pick<ServiceDefinition, 'markerWrites'> {
  const call = description.marker?.write;
  if (call === undefined) return {};
  return {
    markerWrites: (connection, plan) => {
      let count = 0;
      return {
        isCommand: call.run !== undefined,
        open: async (node, opening) => {
          const member = await DescribedMember.open(description, connection, node);
          if (
            !(await isRecipient(description, call, member, {
              signal: opening,
              deadlineMs: memberDeadlineMs(connection, timeoutMs),
            }))
          )
            return null;
          return (signal) => {
            // The value changes, because a service may skip an identical write. The run recognizes its marker by the plan's hash.
            count += 1;
            const values = { marker: `${plan} probe-${String(count)}` };
            return member.send(call, { values, signal, deadlineMs: memberDeadlineMs(connection, timeoutMs) });
          };
        },
      };
    },
  };
}
