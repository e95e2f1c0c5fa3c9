/** The line with which Java prints an exception. It follows the log line that it belongs to, which may be only a warning. */
const exception = /^(Caused by: )?[a-z][\w$]*(\.[\w$]+)+(Exception|Error)\b/;

/** The levels of errors after which a service exits. */
const fatal = /\b(FATAL|PANIC|CRITICAL)\b|^(panic|fatal error): |"level":"(fatal|panic)"|"s":"F"/;

/**
 * The lines of one start that say why it has failed: its first error, with its exception. The first fatal error is added if it is another
 * one, because a service may survive earlier errors. Undefined if there is no error. Pure.
 */
export function findCause(lines: readonly string[], error: RegExp): readonly string[] | undefined {
  const errors = lines.filter((line) => error.test(line));
  const first = errors.find((line) => !exception.test(line));
  if (first === undefined) return errors.length === 0 ? undefined : errors.slice(0, 1);
  const next = errors[errors.indexOf(first) + 1] ?? '';
  const firstFatal = errors.find((line) => fatal.test(line)) ?? first;
  return [...new Set([first, ...(exception.test(next) ? [next] : []), firstFatal])];
}
