# Puts the Consul binary in place, from HashiCorp's archive or from Debian's package: of the package the binary only, as
# its service would start without the data volume.
set -eu
work=$(mktemp -d)
case $MOULT_SOURCE_CONSUL_KIND in
url) unzip -q "$MOULT_SOURCE_CONSUL_FILE" consul -d "$work" && binary=$work/consul ;;
debian) dpkg-deb -x "$MOULT_SOURCE_CONSUL_FILE" "$work" && binary=$work/usr/bin/consul ;;
*) echo "unknown kind of source: $MOULT_SOURCE_CONSUL_KIND" >&2 && exit 1 ;;
esac
install -m 755 -o root -g root "$binary" /usr/local/bin/consul
rm -rf "$work"
# A number of its own, the same in every image and free on Debian 11 and 12: what the data on the volume belongs to is a number, not a
# name, and which one a system gives by itself depends on the packages that it has.
groupadd --system --gid 878 consul
useradd --system --uid 878 --gid 878 --home-dir /var/lib/moult/data/consul --no-create-home --shell /usr/sbin/nologin consul
printf '%s\n' "$MOULT_SOURCE_CONSUL_VERSION" >/usr/lib/moult/consul-version
install -d -m 755 /var/lib/moult /var/lib/moult/data
