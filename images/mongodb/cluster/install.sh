# Installs the guest's packages and units, and mongod from the publisher's archive or from conda-forge's packages.
# shellcheck disable=SC2086 # the parameters are lists of names
set -eu
export DEBIAN_FRONTEND=noninteractive
apt-get -q update
apt-get -q install -y --no-install-recommends $MOULT_PARAMETER_PACKAGES
install -m 644 /usr/lib/moult/chrony.conf /etc/chrony/chrony.conf
systemctl enable $MOULT_PARAMETER_UNITS
systemctl mask $MOULT_PARAMETER_MASKED

prefix=/opt/mongodb
install -d -m 755 "$prefix" /var/lib/moult /var/lib/moult/data
case $MOULT_SOURCE_MONGODB_KIND in
url) tar -xzf "$MOULT_SOURCE_MONGODB_FILE" -C "$prefix" --strip-components=1 --no-same-owner ;;
conda)
  apt-get -q install -y --no-install-recommends libatomic1 unzip zstd
  # The other sources are libraries, which mongod finds in ../lib.
  env | sed -n 's/^MOULT_SOURCE_[A-Z0-9_]*_FILE=//p' | while read -r package; do
    unzip -p "$package" 'pkg-*.tar.zst' | tar -x --zstd -C "$prefix" --no-same-owner --exclude=include --exclude=bin/mongos
  done
  ;;
*) echo "unknown kind of source: $MOULT_SOURCE_MONGODB_KIND" >&2 && exit 1 ;;
esac
find "$prefix/bin" ! -type d ! -name mongod -delete
chmod -R u=rwX,go=rX "$prefix"
ln -s "$prefix/bin/mongod" /usr/local/bin/mongod

# The data volume outlives the image, so the user's number is the same in every image.
groupadd --system --gid 870 mongodb
useradd --system --uid 870 --gid 870 --home-dir /var/lib/moult/data/mongodb --no-create-home --shell /usr/sbin/nologin mongodb
