import { matches, type Rule } from './rule.js';

const own = [
  'infra-setup',
  'infra-(?:[a-z0-9-]+-)?v\\d+',
  'moult(?:-image)?',
  'local-cloud',
  '[a-z0-9-]+-probe',
];

/** Matches one of Moult's commands at the start of a line, after any variable assignments. */
const bare = new RegExp(`^(?:[A-Z_]+=\\S+ )*(?:${[...own, 'history-checker'].join('|')}) (?=[a-z-])`, 'g');

/** Finds Moult's commands without `npx` in code blocks, which would work only with a global installation. */
export const bareCommands: Rule = (files) =>
  files
    .filter(({ path }) => path.endsWith('.md'))
    .flatMap(({ path, text }) =>
      matches({ path, text: codeOf(text) }, bare, (found) => `"${found.trim()}" must be run with npx`),
    );

/** Blanks all lines of a document outside its code blocks. */
function codeOf(text: string): string {
  let isCode = false;
  const lines = text.split('\n').map((line) => {
    if (!/^\s*```/.test(line)) return isCode ? line.trimStart() : '';
    isCode = !isCode;
    return '';
  });
  return lines.join('\n');
}
