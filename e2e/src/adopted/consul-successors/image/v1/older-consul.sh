# Replaces the binary with the one from the image's source.
set -eu
apt-get -q install -y --no-install-recommends bzip2
tar -xjf "$MOULT_SOURCE_CONSUL_FILE" -C /usr/local --no-same-owner bin/consul
chmod 755 /usr/local/bin /usr/local/bin/consul
