# Puts the programs in place, from etcd's own release or from Debian's packages: of the packages the binaries only, as their service
# would start without the data volume.
set -eu
[ "$MOULT_SOURCE_ETCD_VERSION" = "$MOULT_SOURCE_ETCDCTL_VERSION" ] ||
  { echo "server $MOULT_SOURCE_ETCD_VERSION and client $MOULT_SOURCE_ETCDCTL_VERSION differ: one of the downloads failed; build again" >&2; exit 1; }
work=$(mktemp -d)
unpack() { # kind, file
  case $1 in
  url) tar -xzf "$2" -C "$work" --strip-components=1 --no-same-owner ;;
  debian) dpkg-deb -x "$2" "$work" ;;
  *) echo "unknown kind of source: $1" >&2 && exit 1 ;;
  esac
}
unpack "$MOULT_SOURCE_ETCD_KIND" "$MOULT_SOURCE_ETCD_FILE"
unpack "$MOULT_SOURCE_ETCDCTL_KIND" "$MOULT_SOURCE_ETCDCTL_FILE"
for program in etcd etcdctl etcdutl; do
  for binary in "$work/$program" "$work/usr/bin/$program"; do
    # Before 3.5 there is no etcdutl.
    [ ! -f "$binary" ] || install -m 755 -o root -g root "$binary" "/usr/local/bin/$program"
  done
done
rm -rf "$work"
# A number of its own, the same in every image: what the data on the volume belongs to is a number, not a name.
groupadd --system --gid 879 etcd
useradd --system --uid 879 --gid 879 --home-dir /var/lib/moult/data/etcd --no-create-home --shell /usr/sbin/nologin etcd
printf '%s\n' "$MOULT_SOURCE_ETCD_VERSION" >/usr/lib/moult/etcd-version
install -d -m 755 /var/lib/moult /var/lib/moult/data
