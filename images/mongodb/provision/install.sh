# Installs the guest packages and units and the service's user. Install the server as /usr/local/bin/mongodb.
# shellcheck disable=SC2086 # the parameters are lists of names
set -eu
export DEBIAN_FRONTEND=noninteractive
apt-get -q update
apt-get -q install -y --no-install-recommends $MOULT_PARAMETER_PACKAGES

# The data volume outlives the image, so the user's number must be the same in every version.
groupadd --system --gid 870 mongodb
useradd --system --uid 870 --gid 870 --home-dir /var/lib/moult/data/mongodb --no-create-home --shell /usr/sbin/nologin mongodb
install -d -m 755 /var/lib/moult /var/lib/moult/data

install -m 644 /usr/lib/moult/chrony.conf /etc/chrony/chrony.conf
systemctl enable $MOULT_PARAMETER_UNITS
systemctl mask $MOULT_PARAMETER_MASKED
