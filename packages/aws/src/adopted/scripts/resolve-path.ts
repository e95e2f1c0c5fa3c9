/**
 * Shell functions with which root follows a path through directories that other users can write. They change the working directory, which
 * nobody can replace by a link afterwards, and print the reason for a failure on standard error.
 *
 * Safety rule: a link that another user could have planted is followed only to a file or directory of that user.
 *
 * `enter_parent PATH` follows all links of an absolute path, enters the target's directory, and sets `leaf` to the target's name.
 * `require_owner FILE` then checks the opened target. `enter_directory PATH` does both for a directory, and enters it.
 */
export const resolvePath: string = `note_link() { # name in the working directory
  link_owner=$(stat -c %u -- "$1") || return 1
  [ "$link_owner" != 0 ] || return 0
  # Only root can change the links in a directory that nobody else can write.
  case $(stat -c '%u %A' -- .) in '0 d????-??-'?) return 0 ;; esac
  link_owners="$link_owners $link_owner" last_link=\${PWD%/}/$1
}
enter_child() {
  expected=\${PWD%/}/$1
  cd -P "./$1" || return 1
  case $1 in . | ..) return 0 ;; esac
  [ "$PWD" = "$expected" ] || { echo "$expected was replaced by a link" >&2; return 1; }
}
enter_parent() {
  remaining=$1 link_owners= followed=0
  while :; do
    case $remaining in /*) cd / ;; esac
    leaf=\${remaining%%/*}
    remaining=\${remaining#"$leaf"}
    while [ "$remaining" != "\${remaining#/}" ]; do remaining=\${remaining#/}; done
    leaf=\${leaf:-.}
    if [ -L "$leaf" ]; then
      # The limit of Linux.
      [ $((followed += 1)) -le 40 ] || { echo "$1 has too many links" >&2; return 1; }
      note_link "$leaf" || return 1
      remaining=$(readlink -- "$leaf")\${remaining:+/$remaining}
    elif [ -n "$remaining" ]; then enter_child "$leaf" || return 1
    else return 0; fi
  done
}
require_owner() {
  for link_owner in $link_owners; do
    [ "$link_owner" != "$(stat -L -c %u -- "$1")" ] || continue
    echo "the link $last_link does not belong to root, and leads to a file of another user: remove it, or run chown -h root on it" >&2
    return 1
  done
}
enter_directory() { enter_parent "$1" && enter_child "$leaf" && require_owner .; }
`.trimStart();
