/** The most names in one sentence. */
const maxNames = 20;

/** Lists names that others have chosen, for one line of output. A long list ends with a count. Pure. */
export function formatNames(names: readonly string[]): string {
  const more = names.length > maxNames ? ` and ${String(names.length - maxNames)} more` : '';
  return `${names
    .slice(0, maxNames)
    .join(', ')
    .replaceAll(/\p{Cc}/gu, ' ')}${more}`;
}
