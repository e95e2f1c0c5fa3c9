# Installs service.extensions for every major version of the image.
set -eu
export DEBIAN_FRONTEND=noninteractive
work=$(mktemp -d)
chmod 755 "$work"
for name in $(env | sed -En 's/^(MOULT_SOURCE_(PGVECTOR|POSTGIS)[A-Z_]*)_FILE=.*/\1/p'); do
  case $name in
  *_BEFORE) version=$MOULT_SOURCE_POSTGRES_BEFORE_VERSION ;;
  *) version=$MOULT_SOURCE_POSTGRES_VERSION ;;
  esac
  if [ "$(printenv "${name}_KIND")" = conda ]; then
    apt-get -q install -y --no-install-recommends zstd
    /usr/lib/moult/unpack-conda "/usr/lib/postgresql/${version%%.*}" "$(printenv "${name}_FILE")"
  else
    install -m 644 "$(printenv "${name}_FILE")" "$work/$name.deb"
    set -- "$@" "$work/$name.deb"
  fi
done

# The publisher's PostGIS may need newer libraries than Debian has. Only then does apt use the publisher's archive, for this one command.
if [ "${MOULT_SOURCE_POSTGIS_KIND:-}" = url ] && ! apt-get -qq install --simulate --no-install-recommends "$@"; then
  list=''
  eval "$(apt-config shell list Dir::Etc::SourceList/f)"
  [ ! -f "$list" ] || cp "$list" "$work/sources.list"
  printf '%s\n' "$MOULT_PARAMETER_PUBLISHER_KEY" >"$work/key.asc"
  printf '\ndeb [signed-by=%s] %s main\n' "$work/key.asc" "$MOULT_PARAMETER_PUBLISHER_SUITE" >>"$work/sources.list"
  apt-get -q -o "Dir::Etc::SourceList=$work/sources.list" update
  set -- -o "Dir::Etc::SourceList=$work/sources.list" "$@"
fi
[ $# = 0 ] || apt-get -q install -y --no-install-recommends "$@"
rm -rf "$work" /usr/lib/postgresql/*/lib/bitcode
