import { serverSecretNames } from '../access/secrets.js';

/** Prints the management token on a server, or nothing on an image without ACLs. Consul ignores a token while ACLs are off. */
const printToken = `cat /run/consul/secrets/${serverSecretNames.first} 2>/dev/null`;

/** A `consul` command for an operator to run on a server. The token is never an argument, where other users could see it. Pure. */
export function formatConsulCommand(args: string): string {
  return `CONSUL_HTTP_TOKEN=$(sudo ${printToken}) consul ${args}`;
}

/** A request to the API for an operator to run on a server, if `consul` has no command for it. Pure. */
export function formatApiCall(method: string, url: string): string {
  return `echo "X-Consul-Token: $(sudo ${printToken})" | curl -sS -H @- -X ${method} ${url}`;
}
