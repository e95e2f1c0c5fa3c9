# The server is installed and cannot start without its data volume.
set -eu
/usr/local/bin/example --version
if systemctl start example.service 2>/dev/null; then echo 'example.service started without its volume'; exit 1; fi
systemctl reset-failed example.service moult-data.service 2>/dev/null || :
