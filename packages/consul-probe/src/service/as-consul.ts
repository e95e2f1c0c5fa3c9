/**
 * The prefix of a command that a script runs as `consul`, with a clean environment. Safety rule: root opens nothing in that user's folder,
 * where any file can be a link. Older images lack `/usr/lib/moult/run-as`, which does the same.
 */
export const asConsul =
  'setsid -w setpriv --reuid=consul --regid=consul --init-groups --no-new-privs env -i -C / PATH="$PATH"';
