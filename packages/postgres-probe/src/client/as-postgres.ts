const dropPrivileges = 'setpriv --reuid=postgres --regid=postgres --init-groups --no-new-privs';

/** The prefix of a command that a script runs as `postgres`, with the script's variables and folder. It cannot regain privileges. */
export const asPostgresInPlace: string = [dropPrivileges, 'env HOME=/nonexistent'].join(' ');

/**
 * The prefix of a command that a script runs as `postgres`, with a clean environment. Safety rule: root opens nothing in that user's folders,
 * where any file can be a link. Older images lack `/usr/lib/moult/run-as`, which does the same.
 */
export const asPostgres: string = ['setsid -w', dropPrivileges, 'env -i -C / PATH="$PATH" LC_ALL=C'].join(
  ' ',
);
