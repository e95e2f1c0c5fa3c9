/** Formats a local-cloud command for a hint: as a subcommand of `MOULT_COMMAND` if Moult started this process, otherwise by package name. */
export function formatCommand(
  command: string,
  { MOULT_COMMAND: starter = '' }: Readonly<Record<string, string | undefined>>,
): string {
  return starter.startsWith('npx ')
    ? `${starter} local-cloud ${command}`
    : `npx @moult/local-cloud ${command}`;
}
