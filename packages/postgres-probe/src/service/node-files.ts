import { asPostgres } from '../client/as-postgres.js';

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
