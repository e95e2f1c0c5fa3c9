const dropPrivileges = 'setpriv --reuid=postgres --regid=postgres --init-groups --no-new-privs';

/** The prefix of a command that a script runs as `postgres`, with the script's variables and folder. It cannot regain privileges. */
export const asPostgresInPlace: string = `${dropPrivileges} env HOME=/nonexistent`;

/**
 * The prefix of a command that a script runs as `postgres`, with a clean environment. Safety rule: root opens nothing in that user's folders,
 * where any file can be a link. Older images lack `/usr/lib/moult/run-as`, which does the same.
 */
export const asPostgres: string = `setsid -w ${dropPrivileges} env -i -C / PATH="$PATH" LC_ALL=C`;

/** The path of Patroni's configuration on a node. */
export const configPath = '/run/postgres/patroni.json';

/**
 * The shell function `edit_config FILTER`, which applies a jq filter to Patroni's configuration. The filter gets the JSON value on standard
 * input as `$given`. The file is replaced, because on older images it belongs to root.
 */
// oxlint-disable-next-line typescript/no-inferrable-types -- isolatedDeclarations needs the type.
export const editConfigFunction: string = `edit_config() {
  ${asPostgres} sh -euc 'new=$(mktemp "$2.XXXXXX")
    trap "rm -f $new" EXIT
    cat - "$2" | jq -en "input as \\$given | input | $1" >"$new"
    chmod 640 "$new"
    mv -T "$new" "$2"' sh "$1" ${configPath}
}`;
