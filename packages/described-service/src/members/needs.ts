import type { ImageCheck, ImageRequirement } from '@moult/rolling-upgrade/internal';
import type { Call, Description } from '../format/description.js';
import { valuesAt } from '../format/expression.js';
import { CallRefused } from './answer.js';
import { callText, type DescribedMember } from './member.js';

/** The deadline of one test (ms), which may read large files from a new root volume. */
const deadlineMs = 60_000;

/** The items under a description's `needs`, and the lists that the operator may not read. */
interface Listed {
  readonly tests: readonly { readonly name: string; readonly item: string; readonly test: Call }[];
  readonly unproved: readonly string[];
}

/** Queries the leader for everything that the data needs. Safety rule: only denied access makes a list unproved; any other error rejects. */
export async function listNeeds({ needs = [] }: Description, leader: DescribedMember): Promise<Listed> {
  const tests: Listed['tests'][number][] = [];
  const unproved: string[] = [];
  for (const { name, list, items, test } of needs) {
    try {
      const answer = await leader.ask(list);
      // CEL reserves the name `list`.
      const answers = { list: answer, answer };
      for (const item of new Set(items.flatMap((path) => valuesAt(answers, path)).filter(Boolean)))
        tests.push({ name: leader.redact(`${name} ${item}`), item, test });
    } catch (error) {
      if (!(error instanceof CallRefused) || error.heard !== 'no-rights') throw error;
      unproved.push(`that a new image has every ${name}, because ${callText(list)} is denied`);
    }
  }
  return { tests, unproved };
}

/** Tests the listed items on a member's machine. Rejects if a test ends with another code than 0 or 1. */
export async function testNeeds({ tests, unproved }: Listed, member: DescribedMember): Promise<ImageCheck> {
  const requirements: ImageRequirement[] = [];
  for (const { name, item, test } of tests) {
    try {
      await member.send(test, { values: { item }, deadlineMs });
      requirements.push({ name });
    } catch (error) {
      if (!(error instanceof CallRefused) || error.exit !== 1) throw error;
      requirements.push({ name, problem: error.says.trim() || 'its test has failed' });
    }
  }
  return { requirements, unproved };
}
