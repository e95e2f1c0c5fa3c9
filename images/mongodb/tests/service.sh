# The server is installed and cannot start without its data volume.
set -eu
/usr/local/bin/mongodb --version
if systemctl start mongodb.service 2>/dev/null; then echo 'mongodb.service started without its volume'; exit 1; fi
systemctl reset-failed mongodb.service moult-data.service 2>/dev/null || :
