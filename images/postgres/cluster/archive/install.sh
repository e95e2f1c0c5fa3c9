# Only the program of Debian's package is installed, because the package depends on Debian's own management of PostgreSQL clusters.
set -eu
export DEBIAN_FRONTEND=noninteractive
work=$(mktemp -d)
cd "$work"
apt-get -q update
apt-get -q download pgbackrest
apt-get -q satisfy -y --no-install-recommends "$(dpkg-deb -f pgbackrest_*.deb Depends | tr , '\n' | grep '^ *z\?lib' | paste -sd ,)"
dpkg-deb -x pgbackrest_*.deb .
install -m 755 usr/bin/pgbackrest /usr/lib/moult/pgbackrest
/usr/lib/moult/pgbackrest version
rm -rf "$work"
