# Consul accepts the merged configuration of a server with TLS and ACLs.
set -eu
/usr/lib/moult/as-test-node <<'END'
cp certificate.pem ahead/https-ca
cp test.pem ahead/https-test
echo deny >ahead/acl-mode
echo require >ahead/rpc-tls
openssl rand -base64 32 >ahead/gossip-key
for name in agent-token first-token; do cat /proc/sys/kernel/random/uuid >"ahead/$name"; done
/usr/lib/moult/consul-configure
/usr/lib/moult/consul-doors
/usr/lib/moult/apply-settings
reason=$(/usr/local/bin/consul validate /run/consul/config 2>&1) ||
  { echo "Consul $MOULT_SOURCE_CONSUL_VERSION rejects service.settings: $(printf '%s' "$reason" | tr '\n' ' ')"; exit 1; }
END
