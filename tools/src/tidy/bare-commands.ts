import { matches, type Rule } from './rule.js';

const own = [
  'infra-setup',
  'infra-(?:[a-z0-9-]+-)?v\\d+',
  'moult(?:-image)?',
  'local-cloud',
  '[a-z0-9-]+-probe',
];

/** At the beginning of a line, where only what is in a block of code can be typed; variables may stand in front. */
const bare = new RegExp(`^(?:[A-Z_]+=\\S+ )*(?:${[...own, 'history-checker'].join('|')}) (?=[a-z-])`, 'g');

/** Commands of ours in documents that are typed without `npx`: without it they exist only where somebody has installed them for all. */
export const bareCommands: Rule = (files) =>
  files
    .filter(({ path }) => path.endsWith('.md'))
    .flatMap(({ path, text }) =>
      matches({ path, text: codeOf(text) }, bare, (found) => `"${found.trim()}" is typed without npx`),
    );

/** A document whose lines are empty outside its blocks of code. */
function codeOf(text: string): string {
  let isCode = false;
  const lines = text.split('\n').map((line) => {
    if (!/^\s*```/.test(line)) return isCode ? line.trimStart() : '';
    isCode = !isCode;
    return '';
  });
  return lines.join('\n');
}
