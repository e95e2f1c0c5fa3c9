# Keeps MongoDB's files in /srv/mongodb.tar.
set -eu
export DEBIAN_FRONTEND=noninteractive
apt-get -q update
apt-get -q install -y --no-install-recommends libatomic1 libcurl4 unzip xfsprogs zstd
work=$(mktemp -d -p /srv)
if [ "$MOULT_SOURCE_MONGODB_KIND" = conda ]; then
  env | sed -n 's/^MOULT_SOURCE_[A-Z0-9_]*_FILE=//p' | while read -r package; do
    unzip -p "$package" 'pkg-*.tar.zst' | tar -x --zstd -C "$work" --no-same-owner --exclude=include --exclude=bin/mongos
  done
else
  tar -xzf "$MOULT_SOURCE_MONGODB_FILE" -C "$work" --strip-components=1 --no-same-owner
fi
chmod -R u=rwX,go=rX "$work"
tar -cf /srv/mongodb.tar -C "$work" .
rm -r "$work"
