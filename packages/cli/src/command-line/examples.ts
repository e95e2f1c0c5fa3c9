/** Typical arguments of the commands that need some. */
const typicalArguments: Readonly<Record<string, string>> = {
  connect: '-- bash',
  access: 'issue orders-api',
  replace: 'NODE',
  switchover: 'NODE',
  pause: '--because "an alarm is firing"',
  resume: '--because "the alarm was unrelated"',
  abort: '--because "the new version is too slow"',
  logs: 'NODE --since 2h',
  ssh: 'NODE -- df -h',
  journal: '--follow',
};

/** The example at the end of a command's help text. Pure. */
export function exampleText(program: string, command: string, operands = ''): string {
  const words = [program, command, operands, typicalArguments[command] ?? ''];
  return `\nExample:\n  ${words.filter((word) => word !== '').join(' ')}`;
}
