/** Parses the value of an option that takes names separated by commas, and that may be repeated. */
export function addNames(text: string, earlier: readonly string[] = []): readonly string[] {
  return earlier.concat(text.split(',').map((name) => name.trim()));
}
