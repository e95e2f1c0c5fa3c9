# Sourced by archive: the configuration of pgBackRest, and PostgreSQL's parameters for archiving.

# Prints the configuration for the archive of this cluster's name in an environment. The key is a variable, so that it is never an argument.
print_repository() { # bucket, environment; the key in $key
  . "$lib/sigv4.sh"
  cluster=$(required cluster)
  region=$(imds_known meta-data/placement/region)
  endpoint=$(endpoint_of s3 "$region")
  authority=$(sed -n 's/^\(export \)\{0,1\}AWS_CA_BUNDLE=//p' /etc/environment 2>/dev/null | tail -n 1 | tr -d "\"'")
  install -d -m 750 -g postgres "$run"
  [ -e "$run/ca.pem" ] || install -m 644 "${authority:-/etc/ssl/certs/ca-certificates.crt}" "$run/ca.pem"
  # Path-style requests also work for a bucket with dots in its name, which S3's wildcard certificate does not cover.
  cat <<EOF
[global]
repo1-type=s3
repo1-path=/moult/$2/$cluster/archive
repo1-s3-bucket=$1
repo1-s3-region=$region
repo1-s3-endpoint=${endpoint#*://}
repo1-s3-uri-style=path
repo1-s3-key-type=auto
repo1-storage-ca-file=$run/ca.pem
repo1-cipher-type=aes-256-cbc
repo1-cipher-pass=$key
repo1-bundle=y
compress-type=zst
process-max=2
start-fast=y
archive-async=y
spool-path=$run/work
lock-path=$run/work
log-level-file=off
log-level-console=off
log-level-stderr=warn
log-timestamp=n
EOF
}

# Root owns $run, so postgres can change only the contents of $run/work, which root never opens.
write_configuration() {
  [ ! -e "$run/pgbackrest.conf" ] || return 0
  await_imds moult:environment moult:cluster moult:archive-bucket
  bucket=$(setting archive-bucket)
  [ -n "$bucket" ] || return 0
  # Safety rule: the location comes from the instance and never from the data, so a copy cannot write to its source's archive.
  environment=$(required environment)
  days=$(required archive-days)
  hours=$(required archive-hours)
  "$lib/secrets" "$run" postgres archive-key
  key=$(cat "$run/archive-key")
  install -d -m 700 -o postgres -g postgres "$run/work"
  echo "days=$days hours=$hours" >"$run/settings"
  print_repository "$bucket" "$environment" >"$run/new.conf"
  printf 'repo1-retention-full-type=time\nrepo1-retention-full=%s\n' "$days" >>"$run/new.conf"
  chgrp postgres "$run/settings" "$run/new.conf"
  mv "$run/new.conf" "$run/pgbackrest.conf"
}

configure() {
  write_configuration
  [ ! -e "$run/pgbackrest.conf" ] || enable_archiving /run/postgres/patroni.json
}

enable_archiving() { # Patroni's configuration
  # pgBackRest takes no backup unless the command has its name.
  merged=$(as_postgres jq --arg command "$0 push %p # pgbackrest" --arg fetch "$0 fetch %f %p" \
    '.postgresql.parameters |= { archive_timeout: 60 } + . + { archive_mode: "on", archive_command: $command, archive_library: "" }
      | .postgresql.recovery_conf.restore_command = $fetch' "$1")
  printf '%s\n' "$merged" | write_file "$1"
}
