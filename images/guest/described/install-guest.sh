# Installs the guest's packages and units, and creates the service's user.
# shellcheck disable=SC2086 # the parameters are lists of names
set -eu
. /usr/lib/moult/service.sh
export DEBIAN_FRONTEND=noninteractive
apt-get -q update
apt-get -q install -y --no-install-recommends $MOULT_PARAMETER_PACKAGES
install -m 644 /usr/lib/moult/chrony.conf /etc/chrony/chrony.conf
systemctl enable $MOULT_PARAMETER_UNITS
systemctl mask $MOULT_PARAMETER_MASKED
install -d -m 755 /var/lib/moult "$volume_folder"

if id "$service" >/dev/null 2>&1 || [ -e "/lib/systemd/system/$service.service" ]; then
  echo "the base image already has a user or a unit $service: give the service another name" >&2
  exit 1
fi
# The data volume outlives the image, so the user's number is the same in every image.
groupadd --system --gid 880 "$service"
useradd --system --uid 880 --gid 880 --home-dir /nonexistent --no-create-home --shell /usr/sbin/nologin "$service"
