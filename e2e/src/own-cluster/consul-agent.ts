import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ClientMachine, type Laboratory } from '@moult/laboratory';
import { expect, vi } from 'vitest';

/** Agents need up to a minute to find new servers, and to drop a cached answer about their token. */
const patiently = { timeout: 90_000, interval: 1_000 };

/** A DNS query over TCP for the addresses of `consul.service.consul`, as `printf` reads it. */
const dnsQuery = String.raw`\x00\x27\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x06consul\x07service\x06consul\x00\x00\x01\x00\x01`;

/** An application's instance with a Consul client agent, which has only the files of `access issue`. */
export class ConsulAgent {
  readonly name: string;
  readonly machine: ClientMachine;

  private constructor(name: string, machine: ClientMachine) {
    this.name = name;
    this.machine = machine;
  }

  /** Launches an instance, and starts its agent with the files of a folder. */
  static async launch(lab: Laboratory, name: string, folder: string): Promise<ConsulAgent> {
    const agent = new ConsulAgent(name, await ClientMachine.launch(lab, name, 'clients'));
    await agent.machine.root(
      'install -d -m 700 -o consul -g consul /opt/consul /opt/consul/serf /etc/consul.d',
    );
    await agent.install(folder);
    await agent.start();
    return agent;
  }

  /** Copies issued files to their places. */
  async install(folder: string): Promise<void> {
    for (const name of await readdir(folder)) {
      const path = name === 'local.keyring' ? `/opt/consul/serf/${name}` : `/etc/consul.d/${name}`;
      const text = await readFile(join(folder, name), 'utf8');
      await this.machine.root(`cat >${path} <<'END'\n${text}\nEND\nchown consul ${path}`);
    }
  }

  async start(): Promise<void> {
    await this.machine.root(
      `systemd-run -q --collect --unit agent --uid consul /usr/local/bin/consul agent -node=${this.name} -config-dir=/etc/consul.d -data-dir=/opt/consul`,
    );
  }

  /** The id of the agent's process, which changes with a restart. */
  readProcess(): Promise<string> {
    return this.machine.root('systemctl show -p MainPID --value agent');
  }

  /** Sends a request to the agent with the application's token, and returns the answer. */
  request(method: string, path: string, body = ''): Promise<string> {
    return this.machine.root(
      `echo "X-Consul-Token: $(cat /etc/consul.d/token)" | curl -sS -m 15 -H @- -X ${method} -d '${body}' 'http://127.0.0.1:8500/v1/${path}' 2>&1 || :`,
    );
  }

  /** Waits until a write through the agent is acknowledged. */
  async expectToWrite(key = `orders/probe/${this.name}`): Promise<void> {
    await vi.waitFor(
      async () => expect(await this.request('PUT', `kv/${key}`, 'value')).toBe('true'),
      patiently,
    );
  }

  /** Creates a session, and locks a key with it. Returns the session's id. */
  async lock(key: string, behavior: 'delete' | 'release'): Promise<string> {
    const body = JSON.stringify({ Name: key, Behavior: behavior, LockDelay: '1ms' });
    const { ID } = JSON.parse(await this.request('PUT', 'session/create', body)) as { ID: string };
    await expect.poll(() => this.request('PUT', `kv/${key}?acquire=${ID}`, 'held'), patiently).toBe('true');
    return ID;
  }

  /** The session that holds a key. */
  async readHolder(key: string): Promise<string | undefined> {
    const [entry] = JSON.parse(await this.request('GET', `kv/${key}`)) as readonly { Session?: string }[];
    return entry?.Session;
  }

  /** The number of servers that the agent's DNS returns. */
  async countServersInDns(): Promise<number> {
    const script = `exec 3<>/dev/tcp/127.0.0.1/8600; printf "${dnsQuery}" >&3; head -c 10 <&3 | od -An -j9 -tu1`;
    return Number(await this.machine.root(`bash -c '${script}'`));
  }

  /** Writes two keys a second from now on, and notes each one that is acknowledged. */
  async startTraffic(): Promise<void> {
    await this.machine.root(`cat >/root/traffic <<'END'
while sleep 0.5; do
  key=orders/traffic/$(date +%s%N)
  echo "X-Consul-Token: $(cat /etc/consul.d/token)" | curl -sf -m 5 -H @- -X PUT -d 1 http://127.0.0.1:8500/v1/kv/$key | grep -q true && echo $key >>/root/acknowledged
done
END
systemd-run -q --unit traffic sh /root/traffic`);
  }

  /** The keys whose writes were acknowledged so far. */
  async listAcknowledged(): Promise<readonly string[]> {
    return (await this.machine.root('cat /root/acknowledged')).split('\n');
  }
}
