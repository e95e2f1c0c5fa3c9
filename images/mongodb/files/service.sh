# Sourced by the guest scripts: the service's name and hooks.
# shellcheck disable=SC2034,SC2317 # used by the scripts that source this
service=mongodb

ask_keeps_data() { keeps_data=yes; }

# service_secrets DIRECTORY: fetch this node's secrets here, with /usr/lib/moult/secrets.
service_secrets() { mkdir -p "$1"; }

service_checks() { check 'mongodb runs' /usr/local/bin/mongodb --version; }
