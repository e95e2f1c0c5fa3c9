# Installs the guest's packages and units, Java, and Cassandra's jars from Apache's archive or from Maven Central.
# shellcheck disable=SC2086 # the parameters are lists of names
set -eu
export DEBIAN_FRONTEND=noninteractive
# Java's package fails to install without this folder.
install -d -m 755 /usr/share/man/man1
apt-get -q update
apt-get -q install -y --no-install-recommends $MOULT_PARAMETER_PACKAGES
install -m 644 /usr/lib/moult/chrony.conf /etc/chrony/chrony.conf
systemctl enable $MOULT_PARAMETER_UNITS
systemctl mask $MOULT_PARAMETER_MASKED

prefix=/opt/cassandra
install -d -m 755 "$prefix" "$prefix/bin" "$prefix/lib" /var/lib/moult /var/lib/moult/data
case $MOULT_SOURCE_CASSANDRA_KIND in
url) tar -xzf "$MOULT_SOURCE_CASSANDRA_FILE" -C "$prefix" --strip-components=1 --no-same-owner --wildcards --no-wildcards-match-slash '*/lib' ;;
maven) tar -xf "$MOULT_SOURCE_CASSANDRA_FILE" -C "$prefix/lib" --no-same-owner ;;
*) echo "unknown kind of source: $MOULT_SOURCE_CASSANDRA_KIND" >&2 && exit 1 ;;
esac
printf '%s\n' "$MOULT_SOURCE_CASSANDRA_VERSION" >"$prefix/version"
chmod -R u=rwX,go=rX "$prefix"
# Gives the process the name of the service.
ln -s /usr/bin/java "$prefix/bin/cassandra"

# The data volume outlives the image, so the user's number is the same in every image.
groupadd --system --gid 880 cassandra
useradd --system --uid 880 --gid 880 --home-dir /var/lib/moult/data/cassandra --no-create-home --shell /usr/sbin/nologin cassandra
# Libraries unpack native code here, because the home folder is on the data volume, which is mounted with noexec.
install -d -m 700 -o cassandra -g cassandra /var/cache/cassandra
