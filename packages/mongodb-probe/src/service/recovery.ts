import type { LogPosition, PositionContext } from '@moult/service';
import { z } from 'zod';
import { memberOf } from '../client/connect.js';
import { timestamp } from '../client/replica-set.js';

const reply = z.object({
  lastWrite: z.object({ opTime: z.object({ ts: timestamp, t: z.number() }) }).optional(),
});

/** Reads the term and time of a member's last oplog entry. `hello` reports them once the member has replayed its oplog. */
export async function readPosition({ connection, node }: PositionContext): Promise<LogPosition> {
  const { lastWrite } = await memberOf(connection, node, 'anonymous').run(
    { send: { hello: 1 }, reply },
    { deadlineMs: 10_000 },
  );
  if (lastWrite === undefined || lastWrite.opTime.ts.t === 0)
    throw new Error('MongoDB has not replayed its oplog yet');
  const { t: term, ts } = lastWrite.opTime;
  return [term, ts.t, ts.i];
}
