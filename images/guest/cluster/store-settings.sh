# Stores the service settings of the cluster definition.
set -eu
printf '%s\n' "$MOULT_PARAMETER_SETTINGS" >/usr/lib/moult/settings.json
chmod 644 /usr/lib/moult/settings.json
