import { expect, test } from 'vitest';
import { runInNamespace } from './testing/namespaces.js';

/** Claims a /16 on a host with these routes. Returns the outcome, and the kernel's route to an address in it. No packet is sent. */
async function claimBlock(routes: string, prefix: string): Promise<string[]> {
  const script = `ip link set lo up
    ip link add vpn up type bridge
    ip address add 192.0.2.2/24 dev vpn
    ${routes}
    "$@" ${prefix}.0.0/16
    ip route get ${prefix}.3.4 || :`;
  const output = await runInNamespace('net', script, new URL('./testing/vpn-main.ts', import.meta.url));
  return output.split('\n');
}

const blackholed = ['accepted', 'RTNETLINK answers: Invalid argument'];
const ownTable = 'ip route add default dev vpn table 52; ip rule add priority 200 lookup 52';

test.each(['10.1', '172.31'])(
  'beside the two /1 routes of a full tunnel, %s.0.0/16 is free and stays on the host',
  async (prefix) => {
    const halves = 'ip route add 0.0.0.0/1 dev vpn; ip route add 128.0.0.0/1 dev vpn';
    expect(await claimBlock(halves, prefix)).toEqual(blackholed);
  },
);

test("a tunnel with its own table is accepted if the main table's specific routes come first", async () => {
  const routes = `${ownTable}; ip rule add priority 100 lookup main suppress_prefixlength 0`;
  expect(await claimBlock(routes, '10.1')).toEqual(blackholed);
});

test('a tunnel whose table overrides the blackhole route is refused, and the suggested rule corrects that', async () => {
  const [outcome = '', route] = await claimBlock(ownTable, '10.1');
  expect(route).toContain('dev vpn');
  expect(outcome).toContain('would leave this host');
  const [, rule = ''] = outcome.split('"');
  expect(await claimBlock(`${ownTable}; ${rule}`, '10.1')).toEqual(blackholed);
});

test('a /1 route outside the main table conflicts, because a rule may send a part of the block there', async () => {
  const routes = 'ip route add 0.0.0.0/1 dev vpn table 52; ip rule add to 10.1.3.0/24 lookup 52';
  expect(await claimBlock(routes, '10.1')).toContain('0.0.0.0/1 (a route through vpn)');
});

test("a tunnel's route to a private range conflicts", async () => {
  expect(await claimBlock('ip route add 10.0.0.0/8 dev vpn', '10.1')).toContain(
    '10.0.0.0/8 (a route through vpn)',
  );
});
