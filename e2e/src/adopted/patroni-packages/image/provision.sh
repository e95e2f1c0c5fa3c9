# Installs Ansible and the dependencies of the database's packages, and keeps those packages in /srv/packages.
set -eu
export DEBIAN_FRONTEND=noninteractive
mkdir -p /srv/packages/newer
cd /srv/packages
cp "$MOULT_SOURCE_POSTGRES_FILE" postgresql.deb
cp "$MOULT_SOURCE_PSQL_FILE" client.deb
cp "$MOULT_SOURCE_PATRONI_FILE" patroni.deb
cp "$MOULT_SOURCE_YDIFF_FILE" ydiff.deb
cp "$MOULT_SOURCE_NEWER_POSTGRES_FILE" newer/postgresql.deb
cp "$MOULT_SOURCE_NEWER_PSQL_FILE" newer/client.deb
apt-get -q update
# shellcheck disable=SC2086 # a list of names
apt-get -q install -y --no-install-recommends $MOULT_PARAMETER_PACKAGES ansible-core pipexec python3-apt postgresql-common xz-utils
apt-get -q install -y --no-install-recommends --download-only -o Dir::Cache::Archives=/srv/packages etcd-server ./*.deb
rm -rf partial lock /etc/ssl/private/ssl-cert-snakeoil.key /etc/ssl/certs/ssl-cert-snakeoil.pem
