set -eu
tar -tf /srv/mongodb.tar ./bin/mongod
mkfs.xfs -V
