import type { Rule } from './rule.js';

/** The line limit of a source file. A longer one should be split by responsibility. */
const sourceLines = 300;
/** The line limit of a file of expected command output, which reviewers should be able to read in full. */
const transcriptLines = 80;

/** Matches transcripts by name, and text files in golden and test data folders. */
const transcript =
  /\.transcript\.(txt|md)$|\/transcripts\/[^/]+\.(txt|md)$|\/(__golden__|testdata)\/(.+\/)?[^/]+\.txt$/;

/** Finds files above their line limit. Synthesized Terraform has no limit. */
export const sizes: Rule = (files) =>
  files.flatMap(({ path, text }) => {
    const limit = limitOf(path);
    const lines = text.split('\n').length - 1;
    if (limit === undefined || lines <= limit) return [];
    return [{ path, line: limit + 1, message: `${String(lines)} lines, over the limit of ${String(limit)}` }];
  });

function limitOf(path: string): number | undefined {
  if (transcript.test(path)) return transcriptLines;
  if (/\.(ts|mts|mjs|js|sh)$/.test(path)) return sourceLines;
  return undefined;
}
