#!/bin/sh
until [ -b /dev/sdf ]; do sleep 1; done
blkid /dev/sdf || mkfs.ext4 -q -L mongodb-data /dev/sdf
mountpoint -q /var/lib/mongodb || mount /dev/sdf /var/lib/mongodb
install -d -m 700 -o mongodb -g mongodb /var/lib/mongodb/db
systemctl start --no-block mongod
