# Unpacks PostgreSQL and Patroni without their packages' scripts, which would create and start a cluster.
# Whatever its source, a major version is in /usr/lib/postgresql/MAJOR and /usr/share/postgresql/MAJOR.
set -eu
export DEBIAN_FRONTEND=noninteractive
work=$(mktemp -d)
mkdir "$work/root"

unpack_deb() { # file
  if [ "$(dpkg-deb -f "$1" Package)" = libpq5 ]; then
    # A newer library serves older programs too, and has Debian's security updates.
    installed=$(dpkg-query -Wf '${Version}' libpq5 2>/dev/null) || :
    dpkg --compare-versions "$installed" lt "$(dpkg-deb -f "$1" Version)" || return 0
    cp "$1" "$work/libpq5.deb"
    apt-get -q install -y --no-install-recommends "$work/libpq5.deb"
  else
    dpkg-deb -x "$1" "$work/root"
  fi
}

# Registers an empty, held package, so that apt installs extensions without installing a server over this one.
register_package() { # name, version, provided packages
  install -d -m 755 "$work/$1/DEBIAN"
  printf '%s\n' "Package: $1" "Version: $2" "Architecture: $(dpkg --print-architecture)" "Provides: $3" \
    'Maintainer: Moult' 'Description: placeholder for files that Moult installed' >"$work/$1/DEBIAN/control"
  dpkg-deb -b "$work/$1" "$work/$1.deb"
  dpkg -i "$work/$1.deb"
  echo "$1 hold" | dpkg --set-selections
}

install_server() { # version, kind, server package, client package
  major=${1%%.*} package_version=$1
  mkdir -p "/usr/lib/postgresql/$major" "/usr/share/postgresql/$major"
  ln -s "/usr/share/postgresql/$major" "/usr/lib/postgresql/$major/share"
  if [ "$2" = conda ]; then
    apt-get -q install -y --no-install-recommends zstd
    /usr/lib/moult/unpack-conda "/usr/lib/postgresql/$major" "$3" "$4" \
      "$MOULT_SOURCE_ICU_FILE" "$MOULT_SOURCE_LIBICONV_FILE" "$MOULT_SOURCE_LIBXML2_16_FILE" "$MOULT_SOURCE_LIBXSLT_FILE"
    ln -s /usr/share/zoneinfo "/usr/share/postgresql/$major/zoneinfo"
  else
    package_version=$(dpkg-deb -f "$3" Version)
    unpack_deb "$3"
    unpack_deb "$4"
  fi
  # Extensions require a minimum version of LLVM for their bitcode, which this image never loads.
  register_package "postgresql-$major" "$package_version" "postgresql-contrib-$major, postgresql-$major-jit-llvm (= 999)"
  register_package "postgresql-client-$major" "$package_version" postgresql-client
}

find_package() { find "$work/own" -name "$1_*.deb" | head -n 1; } # name

main=${MOULT_SOURCE_POSTGRES_VERSION%%.*}
server=$MOULT_SOURCE_POSTGRES_FILE client=${MOULT_SOURCE_PSQL_FILE:-} libpq=${MOULT_SOURCE_LIBPQ_FILE:-}
# Without a source for the client, the server's file is the archive of service.source.
if [ -z "$client" ]; then
  mkdir "$work/own"
  if tar -xf "$server" -C "$work/own"; then
    server=$(find_package "postgresql-$main") client=$(find_package "postgresql-client-$main") libpq=$(find_package libpq5)
  fi
  if [ -z "$server" ] || [ -z "$client" ]; then
    echo "service.source must be a tar archive with postgresql-${main}_*.deb and postgresql-client-${main}_*.deb" >&2
    exit 1
  fi
fi
install_server "$MOULT_SOURCE_POSTGRES_VERSION" "$MOULT_SOURCE_POSTGRES_KIND" "$server" "$client"
[ -z "${MOULT_SOURCE_POSTGRES_BEFORE_FILE:-}" ] || install_server "$MOULT_SOURCE_POSTGRES_BEFORE_VERSION" \
  "$MOULT_SOURCE_POSTGRES_BEFORE_KIND" "$MOULT_SOURCE_POSTGRES_BEFORE_FILE" "$MOULT_SOURCE_PSQL_BEFORE_FILE"
for file in "$libpq" "$MOULT_SOURCE_PATRONI_FILE" "${MOULT_SOURCE_YDIFF_FILE:-}"; do
  [ -z "$file" ] || unpack_deb "$file"
done
(cd "$work/root/usr" && rm -rf lib/systemd share/doc share/man share/lintian)
cp -a "$work/root/usr/." /usr/
rm -rf "$work"
# The JIT compiler needs LLVM, which the image omits. PostgreSQL tolerates a missing compiler, but not one that fails to load, and
# pg_upgrade starts it without jit=off.
rm -rf /usr/lib/postgresql/*/lib/llvmjit* /usr/lib/postgresql/*/lib/bitcode

# An image script may install postgresql-common, which must neither replace psql nor create a cluster.
dpkg-divert --local --no-rename --add /usr/bin/psql
ln -sf "/usr/lib/postgresql/$main/bin/psql" /usr/bin/psql
install -d -m 755 /etc/postgresql-common/createcluster.d
echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/moult.conf
ldconfig
# This locale defines the sort order of indexes.
localedef -i en_US -f UTF-8 en_US.UTF-8
# The data volume outlives the image, so the user's number is the same in every image.
groupadd --system --gid 878 postgres
useradd --system --uid 878 --gid 878 --groups etcd --home-dir /var/lib/moult/data/postgres --no-create-home --shell /usr/sbin/nologin postgres
