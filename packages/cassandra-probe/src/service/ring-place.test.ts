import { expect, test } from 'vitest';
import { ringPlace } from './ring-place.js';

test('tokens are evenly spaced and go round the nodes, racks are zones, and each zone has one seed', () => {
  const nodes = [0, 1, 2, 3].map((at) => ({
    name: `db-${at}`,
    zone: `zone-${at % 3}`,
    serviceAddress: `10.0.0.${at}`,
  }));
  const places = nodes.map(
    (_, at) =>
      JSON.parse(ringPlace({ environment: 'prod', cluster: 'db', nodes }, at)) as { tokens: string[] },
  );
  expect(places[3]).toMatchObject({
    cluster: 'prod-db',
    rack: 'zone-0',
    seeds: ['10.0.0.0', '10.0.0.1', '10.0.0.2'],
  });
  const inTurn = Array.from({ length: 64 }, (_, at) =>
    BigInt(places[at % 4]?.tokens[Math.floor(at / 4)] ?? ''),
  );
  expect(inTurn).toEqual(inTurn.map((_, at) => -(2n ** 63n) + 2n ** 57n + BigInt(at) * 2n ** 58n));
});
