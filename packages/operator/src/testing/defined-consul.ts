import { consul } from '@moult/consul-probe/service';
import type { DefinedCluster } from '../locate/defined-cluster.js';
import { definedHints } from '../locate/hints.js';
import type { ResolvedCluster } from '../definition/resolved.js';
import { description } from './test-session.js';

/** The cluster of {@link description} with a definition and a pinned image. `home` is its folder for local files. */
export function definedConsul(definition: ResolvedCluster, home: string): DefinedCluster {
  const invocation = { args: [], options: {}, environment: {}, services: [], folder: '.' };
  return {
    definition,
    contents: new Map(),
    environment: 'prod',
    access: {
      region: 'us-east-1',
      keyPair: 'operator',
      account: '111111111111',
      operatorCidr: '10.7.0.1/32',
    },
    requireRehearsal: true,
    adopted: null,
    imageFolder: '.',
    pinned: {
      imageId: description.imageId,
      account: '111111111111',
      region: 'us-east-1',
      serviceVersion: '1.8.7',
      base: 'debian',
    },
    invocation,
    service: consul,
    images: null,
    hints: definedHints(invocation, { cluster: 'consul', environment: 'prod' }),
    home,
  };
}
