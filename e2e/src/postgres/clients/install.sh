#!/bin/sh
# Installs Debian's PostgreSQL clients and proxies. The test starts the proxies on the application's instance only.
set -eu
mkdir -p /usr/share/man/man1
apt-get -q update
apt-get -q install -y --no-install-recommends haproxy pgbouncer nodejs node-pg default-jdk-headless libpostgresql-jdbc-java
systemctl disable haproxy pgbouncer
# PgBouncer's dependencies create a key, and an image must have none.
rm /etc/ssl/private/ssl-cert-snakeoil.key
