# Sourced after service.sh: secrets are fetched while a node waits for its volume, not while its cluster waits for the node.

ahead=/run/moult/ahead

# fetch_ahead: all of them or none. Whoever cannot be told what they are ends, and its caller has other things to do.
fetch_ahead() {
  rm -rf "$ahead" "$ahead.new"
  (service_secrets "$ahead.new") || return 1
  [ ! -d "$ahead.new" ] || mv "$ahead.new" "$ahead"
}

# take_secrets DIRECTORY: those that were fetched ahead if that is less than a minute ago, else what they are now.
take_secrets() {
  if [ -n "$(find "$ahead" -maxdepth 0 -mmin -1 2>/dev/null)" ]; then
    mv "$ahead" "$1"
    return 0
  fi
  rm -rf "$ahead"
  service_secrets "$1"
}
