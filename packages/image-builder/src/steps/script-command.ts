import { quoted } from '@moult/aws/internal';

/**
 * Returns shell code that runs the script at `path` according to its shebang line, as the kernel would: one interpreter and at most one
 * argument. The script cannot be executed directly, because Debian mounts /run with noexec.
 */
export function scriptCommand(content: Buffer, path: string): string {
  const [first = ''] = content.subarray(0, 512).toString('utf8').split('\n');
  const [, interpreter, argument] = /^#![ \t]*(\S+)[ \t]*(.*?)\s*$/.exec(first) ?? [];
  if (interpreter === undefined) return `exec sh ${quoted(path)}`;
  const missing = `its first line names ${interpreter}, which this machine does not have`;
  const words = [interpreter, ...(argument === undefined || argument === '' ? [] : [argument]), path];
  return [
    `command -v ${quoted(interpreter)} >/dev/null 2>&1 || { echo ${quoted(missing)}; exit 127; }`,
    `exec ${words.map(quoted).join(' ')}`,
  ].join('\n');
}
