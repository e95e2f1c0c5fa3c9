set -eu
systemctl is-enabled --quiet mongod
/opt/mongodb/bin/mongod --version
