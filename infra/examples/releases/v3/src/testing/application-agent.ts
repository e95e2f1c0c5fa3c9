import type { ClientMachine } from '@moult/laboratory';
import type { Issued } from './application.js';

/** Makes `consul` use the application's token, if it has one. */
const withToken = 'CONSUL_HTTP_TOKEN=$(cat /etc/consul.d/token 2>/dev/null)';

/** A script that writes the issued files to the agent's configuration folder. */
const writing = (files: Issued['files']): string =>
  [
    ...Object.entries(files).map(([name, text]) => `cat >/etc/consul.d/${name} <<'END'\n${text}\nEND`),
    'chown consul /etc/consul.d/*',
  ].join('\n');

/** Installs new files for a running agent, and reloads it. */
export async function reloadAgent(machine: ClientMachine, files: Issued['files']): Promise<void> {
  await machine.root(`${writing(files)}\n${withToken} consul reload`);
}

/** Starts a Consul agent on an application's instance with its issued files, as the guide describes. */
export async function startAgent(machine: ClientMachine, files: Issued['files']): Promise<void> {
  await machine.root(`systemctl stop agent.service 2>/dev/null || :
systemctl reset-failed agent.service 2>/dev/null || :
rm -rf /opt/consul /etc/consul.d
install -d -m 700 -o consul -g consul /opt/consul /etc/consul.d
${writing(files)}
systemd-run --quiet --unit agent --uid consul /usr/local/bin/consul agent -config-dir=/etc/consul.d -data-dir=/opt/consul`);
}

/** Writes a key through the agent, and retries until Consul's output contains these words. */
export function agentSays(machine: ClientMachine, key: string, words: string): Promise<void> {
  return machine.says(`${withToken} consul kv put ${key} value 2>&1 || :`, words);
}
