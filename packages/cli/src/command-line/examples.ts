/** The example at the end of a command's help text. Pure. */
export function exampleText(...words: readonly string[]): string {
  return `\nExample:\n  ${words.filter((word) => word !== '').join(' ')}`;
}
