# Sourced by the guest scripts and by the scripts of this image: the service's name, its folders and its hooks.
# shellcheck disable=SC2034,SC2317 # used by the scripts that source this
. /usr/lib/moult/description.sh
volume_folder=/var/lib/moult/data
data_folder=$volume_folder/$service
# Only root can write here. The service's own folder is below it.
run_folder=/run/moult-service

ask_keeps_data() { keeps_data=yes; }

# stored_name NAME: the name of a description's secret in SSM.
stored_name() { printf 'secret-%s\n' "$1" | tr 'A-Z_' 'a-z-'; }

# service_secrets DIRECTORY
service_secrets() {
  names=$(for name in $generated_secrets; do stored_name "$name"; done)
  if [ "$has_certificates" = yes ]; then
    own=$(required node) || return 1
    names="$names ca server-$own"
  fi
  # shellcheck disable=SC2086 # a list of names
  if [ -n "$names" ]; then /usr/lib/moult/secrets "$1" "$service" $names; else install -d -m 750 -g "$service" "$1"; fi
}

# Whether a file matches the description's server.openFile. The service's user looks, because it owns the folder.
has_data() {
  /usr/lib/moult/run-as "$service" sh -c 'cd "$1" && set -- $2 && [ -e "$1" ]' sh "$data_folder" "$data_pattern"
}

# mark NAME [TEXT]: writes a marker to the data volume, where it survives a power failure.
mark() {
  printf '%s' "${2:-}" >"$volume_folder/$1"
  sync -f "$volume_folder/$1"
}

is_marked() { [ -e "$volume_folder/$1" ]; }

# The instance that tests a new image has no service address and no secrets.
secrets_are_usable() {
  address=$(setting service-address) || return 1
  [ -n "$address" ] || return 0
  node=$(required node) || return 1
  directory=$(mktemp -d /run/moult-secrets.XXXXXX)
  service_secrets "$directory" && verify_certificate "$directory/ca" "$directory/server-$node" "$address"
  status=$?
  rm -rf "$directory"
  return "$status"
}

# verify_certificate CA FILE ADDRESS: one day outlasts an upgrade.
verify_certificate() {
  [ "$has_certificates" = yes ] || return 0
  openssl verify -CAfile "$1" -verify_ip "$3" "$2" && openssl x509 -in "$2" -noout -checkend 86400
}

service_checks() {
  check 'the secrets are usable' secrets_are_usable
}
