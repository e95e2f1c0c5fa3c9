import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { HostWiring, MachineSpec, NetworkHost } from '@moult/local-cloud/internal';
import {
  createCertificates,
  endpointProxy,
  imdsOnBridge,
  timeOnBridge,
} from '@moult/local-cloud/internal/host-parts';
import { $ } from 'execa';
import { z } from 'zod';

const bridge = 'vpc';

/** Brings up loopback. Throws if the network namespace has any interface that is up, through which a guest's traffic could leave. */
export async function prepareNamespace(): Promise<void> {
  const { stdout } = await $`ip -json link show up`;
  const links = z.array(z.object({ ifname: z.string().optional() })).parse(JSON.parse(stdout));
  if (links.some(({ ifname }) => ifname !== undefined))
    throw new Error('Virtual machines run only in a new network namespace.');
  await $`ip link set lo up`;
}

/** One VPC with the testbed's subnet: a bridge without an uplink, DHCP, and the local cloud's metadata, time and API services. */
export class Network implements NetworkHost {
  readonly #wiring: HostWiring;
  readonly #hosts: string;
  readonly #services: AsyncDisposable[] = [];
  #gateway: string | undefined;

  constructor(wiring: HostWiring) {
    this.#wiring = wiring;
    this.#hosts = join(wiring.stateDir, 'dhcp');
  }

  async create(vpcId: string, cidr: string): Promise<void> {
    const gateway = cidr.replace(/0\.0\/16$/, '1.1');
    if (gateway === this.#gateway) return;
    // Without an address of its own, a bridge changes it with its ports.
    await $`ip link add ${bridge} address 02:00:00:00:00:01 up type bridge`;
    await $`ip address add ${gateway}/24 dev ${bridge}`;
    this.#gateway = gateway;
    const { cloudId, endpointPort } = this.#wiring;
    const proxy = endpointProxy(cloudId, createCertificates(), endpointPort);
    for (const start of [imdsOnBridge(this.#wiring), timeOnBridge(cloudId), proxy])
      this.#services.push(await start({ vpcId, cidr, bridge, gateway }));
    await mkdir(this.#hosts, { recursive: true });
    // The short lease is renewed several times during a test.
    const dhcp = $({
      reject: false,
      stderr: 'inherit',
    })`dnsmasq --no-daemon --conf-file=/dev/null --port=0 --quiet-dhcp --leasefile-ro
      --interface=${bridge} --dhcp-authoritative --dhcp-range=${gateway},static,255.255.255.0,5m --dhcp-hostsdir=${this.#hosts}`;
    this.#services.push({
      async [Symbol.asyncDispose]() {
        dhcp.kill();
        await dhcp;
      },
    });
  }

  /** Stops the services. The bridge and its rules end with the namespace. */
  async remove(): Promise<void> {
    for (const service of this.#services.splice(0)) await service[Symbol.asyncDispose]();
  }

  endpointForMachines(): string | undefined {
    return this.#gateway && `http://${this.#gateway}:${this.#wiring.endpointPort}`;
  }

  /** Reserves a machine's address, and returns the name of its new tap device. */
  async connect({ instanceId, macAddress = '', privateIp }: MachineSpec): Promise<string> {
    const tap = `tap${instanceId.slice(-8)}`;
    await $`ip tuntap add ${tap} mode tap`;
    await $`ip link set ${tap} master ${bridge} up`;
    await writeFile(join(this.#hosts, instanceId), `${macAddress},${privateIp}\n`);
    return tap;
  }
}
