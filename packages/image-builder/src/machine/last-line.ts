/** Returns the last non-blank line of the output. */
export function lastLine(text: string): string {
  return spoken(text).at(-1) ?? 'nothing';
}

/**
 * Extracts a test's failure reason: its last three output lines, excluding passed checks (`ok …`). The failed check may be anywhere among
 * the passed ones, and a list of findings needs more than one line.
 */
export function testReason(text: string): string {
  const lines = spoken(text).filter((line) => !line.startsWith('ok '));
  return lines.length === 0 ? lastLine(text) : lines.slice(-3).join(' ');
}

function spoken(text: string): readonly string[] {
  return text
    .split('\n')
    .map((line) => line.trim().slice(0, 300))
    .filter((line) => line !== '');
}
