/** Formats a command of the AWS CLI. It names the region, because the CLI reads neither `moult.config.ts` nor Moult's flags. Pure. */
export function formatAwsCommand(region: string, words: string): string {
  return `aws ${words} --region ${region}`;
}
