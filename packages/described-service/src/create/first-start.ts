import { redactLog } from '@moult/service';
import type { Queries } from '../format/description.js';
import type { Answers } from '../format/expression.js';
import { unfinishedFile } from './node-files.js';

/** A description cannot give a call this name, because of its space. */
const name = 'first start';

/** The status call that Moult adds on the nodes that it created. */
export const firstStartQuery: Queries = {
  [name]: { run: ['sh', '-c', `[ ! -e ${unfinishedFile} ] || cat ${unfinishedFile}`], as: 'text' },
};

/** Safety rule: a member is not healthy until it has data and its `initialize` or `rejoin.finish` has succeeded. Pure. */
export function listFirstStartProblems(answers: Answers): readonly string[] {
  const text = answers[name];
  return typeof text === 'string' && text !== '' ? [redactLog(text, [], 500)] : [];
}
