#!/bin/sh
cat >/etc/default/etcd-node <<SETTINGS
ETCD_NAME=${name}
ETCD_DATA_DIR=/srv/etcd
ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
ETCD_ADVERTISE_CLIENT_URLS=http://${address}:2379
ETCD_LISTEN_PEER_URLS=http://${address}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${address}:2380
ETCD_INITIAL_CLUSTER=${join(",", [for node, at in addresses : "${node}=http://${at}:2380"])}
SETTINGS
mkdir -p /srv/etcd /etc/systemd/system/etcd.service.d
grep -q ' /srv/etcd ' /etc/fstab || echo 'LABEL=moult-data /srv/etcd ext4 defaults,nofail,x-systemd.device-timeout=20s 0 2' >>/etc/fstab
printf '[Unit]\nRequiresMountsFor=/srv/etcd\nConditionPathIsMountPoint=/srv/etcd\n' >/etc/systemd/system/etcd.service.d/moved.conf
systemctl daemon-reload
systemctl start --no-block etcd
