/**
 * The command line that runs another Moult package, in the style in which this one was started. `MOULT_COMMAND` is `npx moult`, which has
 * all packages, or `infra/run`, which has the releases (`infra-v2` as `v2`). If it is unset, the package's own name is used. Pure.
 */
export function packageCommand(
  name: string,
  { MOULT_COMMAND: starter = '' }: Readonly<Record<string, string | undefined>>,
): string {
  if (starter.startsWith('npx ')) return `${starter} ${name}`;
  if (starter !== '' && name.startsWith('infra-')) return `${starter} ${name.slice('infra-'.length)}`;
  return `npx @moult/${name}`;
}
