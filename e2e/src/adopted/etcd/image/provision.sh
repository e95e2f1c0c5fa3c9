# Installs Debian's packages as a team does it, without starting the service on the builder.
set -eu
export DEBIAN_FRONTEND=noninteractive
i=0
while [ $i -lt "$MOULT_PARAMETER_USERS_BEFORE" ]; do
  i=$((i + 1))
  useradd --system --no-create-home "other$i"
done
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d
apt-get -q update
apt-get -q install -y --no-install-recommends adduser
# Both run with the C library of this release; the newer package asks for one that was built later.
dpkg --unpack --force-depends "$MOULT_SOURCE_ETCD_FILE" "$MOULT_SOURCE_ETCDCTL_FILE"
# The newer package declares its user with the modifier "!", which the systemd of this release rejects.
users=/usr/lib/sysusers.d/etcd-server.conf
[ ! -e $users ] || sed -i 's/^u!/u/' $users
dpkg --configure --force-depends etcd-server etcd-client
rm /usr/sbin/policy-rc.d
rm -rf /var/lib/etcd
mkdir -p /var/lib/etcd /etc/systemd/system/etcd.service.d
echo 'LABEL=etcd-data /var/lib/etcd ext4 defaults,nofail,x-systemd.device-timeout=20s 0 2' >>/etc/fstab
cat >/etc/systemd/system/etcd.service.d/data.conf <<'UNIT'
[Unit]
RequiresMountsFor=/var/lib/etcd
ConditionPathExists=/etc/default/etcd-node
[Service]
# Ready is a member when the cluster is, and the first one of three would wait for it.
Type=exec
EnvironmentFile=-/etc/default/etcd-node
UNIT
systemctl enable etcd
