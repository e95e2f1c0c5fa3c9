import type { Output } from './outcome.js';

/** Says `details`. Only the command line's short output shows `summary` in their place. */
export function sayDetails(
  { say, frontend: { shortOutput } }: Output,
  details: readonly string[],
  summary: readonly string[],
): void {
  const sayAll = (): void => details.forEach((line) => say(line));
  if (shortOutput === undefined) sayAll();
  else shortOutput.summarize(sayAll, summary);
}

/** Says Terraform's changes. The short output omits those of an apply that repeats the preview just before it. */
export function sayStackChanges(output: Output, lines: readonly string[], stage: 'apply' | 'preview'): void {
  const { shortOutput } = output.frontend;
  const text = lines.join('\n');
  if (stage === 'apply' && shortOutput?.previewedChanges === text) sayDetails(output, lines, []);
  else for (const line of lines) output.say(line);
  if (shortOutput !== undefined) shortOutput.previewedChanges = stage === 'preview' ? text : undefined;
}
