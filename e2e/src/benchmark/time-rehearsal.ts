import { readFile } from 'node:fs/promises';
import { outcomeSchema } from '@moult/rehearsal';
import { execa } from 'execa';
import { z } from 'zod';
import { profileWork } from './profile-work.js';
import type { Timing } from './timing-table.js';

const spanSchema = z.object({ from: z.number(), to: z.number() });
const laneSchema = z.object({ node: z.string().nullable(), spans: z.array(spanSchema) });
const reportSchema = z.object({ timeline: z.object({ lanes: z.array(laneSchema) }) });

/** Times `npm run rehearse` in each checkout by turns. A checkout that has no images builds them in its first round. */
export async function* timeRehearsals(checkouts: readonly string[], rounds: number): AsyncGenerator<Timing> {
  for (let round = 0; round < rounds; round += 1)
    for (const checkout of checkouts) yield* await timeRehearsal(checkout);
}

async function timeRehearsal(checkout: string): Promise<readonly Timing[]> {
  const { value, ...profile } = await profileWork(() =>
    execa('npm', ['run', '--silent', 'rehearse', '--', '--json', '--quiet'], { cwd: checkout }),
  );
  const outcome = outcomeSchema.parse(JSON.parse(value.stdout));
  if (outcome.outcome !== 'told') throw new Error(outcome.error);
  const { phases, report } = outcome;
  const { lanes } = reportSchema.parse(JSON.parse(await readFile(report.json, 'utf8'))).timeline;
  const spans = lanes.flatMap((lane) => (lane.node === null ? [] : lane.spans));
  const nodesMs = Math.max(...spans.map(({ to }) => to)) - Math.min(...spans.map(({ from }) => from));
  const upgradeMs = phases.find(({ part }) => part === 'upgrade')?.ms ?? NaN;
  return [
    { work: 'rehearsal', variant: checkout, ...profile },
    {
      work: 'its upgrade, before the first node and after the last',
      variant: checkout,
      wallMs: upgradeMs - nodesMs,
    },
  ];
}
