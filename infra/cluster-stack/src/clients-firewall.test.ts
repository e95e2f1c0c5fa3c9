import { describe, expect, test } from 'vitest';
import { spec, synthesise } from './testing/synthesised.js';

describe('with clients', () => {
  const clients = {
    ports: [
      { name: 'rpc', port: 8300, protocol: 'tcp' },
      { name: 'gossip', port: 8301, protocol: 'udp', ways: 'both' },
    ],
    from: ['sg-0123456789abcdef0', 'pl-0123456789abcdef0', '10.20.0.0/16'],
  } as const;

  test('matches the golden file byte for byte', async () => {
    const { text } = await synthesise({ ...spec, clients });
    await expect(text).toMatchFileSnapshot('__golden__/cluster-with-clients.tf.json');
  });

  // Safety rule: clients must not reach the ports of members and the operator.
  test('opens only the client ports, to the clients’ security group and the spec’s other sources', async () => {
    const { resources } = await synthesise({ ...spec, clients });
    const ingress = Object.values(resources['aws_vpc_security_group_ingress_rule'] ?? {});
    const opened = ingress
      .filter(({ security_group_id: to }) => !String(to).includes('clients'))
      .filter(({ referenced_security_group_id: from }) => !String(from).includes('firewall'))
      .map((rule) => {
        const { cidr_ipv4: block, prefix_list_id: list, referenced_security_group_id: group } = rule;
        const from = String(block ?? list ?? group).replace(/^\$.*clients.*$/, 'clients');
        return `${String(rule['from_port'])} ${from}`;
      });
    const others = ['clients', ...clients.from];
    expect(opened.sort()).toEqual(
      [...others.flatMap((from) => [`8300 ${from}`, `8301 ${from}`]), '22 203.0.113.7/32'].sort(),
    );
  });

  test('lets members reach a client only where the port is used both ways', async () => {
    const { resources } = await synthesise({ ...spec, clients });
    const ingress = Object.values(resources['aws_vpc_security_group_ingress_rule'] ?? {});
    const atClients = ingress.filter(({ security_group_id: to }) => String(to).includes('clients'));
    expect(new Set(atClients.map((rule) => rule['from_port']))).toEqual(new Set([8301]));
    expect(atClients).toHaveLength(2 + clients.from.length);
  });

  // Safety rule: clients that gossip must be able to reach each other, or they would report each other as failed.
  test('allows a client’s egress to members and to every source that may connect to it', async () => {
    const { resources } = await synthesise({ ...spec, clients });
    const rules = (type: string) =>
      Object.values(resources[`aws_vpc_security_group_${type}_rule`] ?? {})
        .filter(({ security_group_id: at }) => String(at).includes('clients'))
        .map((rule) => {
          const { cidr_ipv4: block, prefix_list_id: list, referenced_security_group_id: group } = rule;
          return `${String(rule['from_port'])} ${String(block ?? list ?? group)}`;
        });
    const [ingress, egress] = [rules('ingress'), rules('egress')];
    for (const from of clients.from) expect(ingress).toContain(`8301 ${from}`);
    expect(egress.filter((rule) => rule.startsWith('8301 ')).sort()).toEqual(ingress.sort());
    expect(egress.filter((rule) => rule.startsWith('8300 '))).toHaveLength(1);
  });

  test('records the clients in the description, for the next command', async () => {
    const { text } = await synthesise({ ...spec, clients });
    const { output } = JSON.parse(text) as { output: { cluster: { value: { clients: object } } } };
    expect(output.cluster.value.clients).toMatchObject(clients);
  });

  // Safety rule: application instances may still use the clients' security group, so deleting it would make Terraform wait for them.
  test('keeps the clients’ security group without rules when no client is allowed any more', async () => {
    const { resources } = await synthesise({ ...spec, clients: { ports: [], from: [] } });
    expect(Object.keys(resources['aws_security_group'] ?? {})).toHaveLength(2);
    const rules = Object.values(resources['aws_vpc_security_group_ingress_rule'] ?? {});
    expect(rules).toHaveLength(4);
  });
});
