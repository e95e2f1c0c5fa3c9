# Sourced after metadata.sh: the first edition, the licence without which a server of Consul Enterprise does not start, and the certificate
# that a server has towards clients.
# shellcheck disable=SC2317 # called by the scripts that source this
. /usr/lib/moult/service-1.sh

# service_secrets DIRECTORY: fetches the secrets named in the setting "secrets", if it names any. The licence need not be named: where
# a cluster is made by a command, nobody can.
service_secrets() {
  wanted=$(setting secrets) || exit 1
  [ -n "$wanted" ] || return 0
  type=$(consul_type) || exit 1
  case $type,$wanted, in
  client,*tls-cert,* | client,*tls-key,*) die "a client agent must not hold the servers' key: its own are tls-client-cert and tls-client-key" ;;
  esac
  case $(cat /usr/lib/moult/consul-version),$wanted, in
  *+ent*,license,*) ;;
  *+ent*) wanted=$wanted,license ;;
  esac
  # Each server has its own: it names its address.
  case ,$wanted, in
  *,https,*)
    node=$(required node) || exit 1
    wanted=$(printf '%s' ",$wanted," | sed "s/,https,/,https-$node,/; s/^,//; s/,$//"),server-registration:optional
    ;;
  esac
  # shellcheck disable=SC2046 # names without spaces
  /usr/lib/moult/secrets "$1" consul $(printf '%s' "$wanted" | tr ',' ' ')
}

# Signed by its authority, for this node and its service address, with its own key, and good for a day more than now.
door_fits() {
  wanted=$(setting secrets) || return 1
  case ,$wanted, in *,https,*) ;; *) return 0 ;; esac
  node=$(required node) || return 1
  address=$(required service-address) || return 1
  pair=$directory/https-$node
  openssl verify -CAfile "$directory/https-ca" "$pair" || return 1
  openssl x509 -in "$pair" -noout -checkend 86400 || return 1
  set -- "ip $address" 'ip 127.0.0.1' "host $node"
  # By this name servers know each other, once they have to use TLS.
  if [ "$(cat "$directory/rpc-tls" 2>/dev/null)" = require ]; then
    environment=$(required environment) || return 1
    set -- "$@" "host server.$environment.consul"
  fi
  for name in "$@"; do
    openssl x509 -in "$pair" -noout "-check${name% *}" "${name#* }" | grep -q 'does match' ||
      { echo "https-$node is not for ${name#* }"; return 1; }
  done
  certified=$(openssl x509 -in "$pair" -noout -pubkey)
  [ "$certified" = "$(openssl pkey -in "$pair" -pubout)" ] || { echo "https-$node does not hold the key of its certificate"; return 1; }
}

service_checks() {
  directory=$(mktemp -d /run/moult-secrets.XXXXXX)
  trap 'rm -rf "$directory"' EXIT
  check 'consul runs' /usr/local/bin/consul version
  check 'secrets are there' service_secrets "$directory"
  check 'the certificate fits' certificate_fits
  check 'the certificate towards clients fits' door_fits
  check 'names are resolved here' systemctl is-active moult-dns.service
}
