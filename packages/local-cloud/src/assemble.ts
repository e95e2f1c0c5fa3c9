import { randomInt } from 'node:crypto';
import type { Context } from './context.js';
import { tagLagMs } from './faults/effects.js';
import type { Faults } from './faults/faults.js';
import { NotVisibleYet } from './faults/not-visible-yet.js';
import { peerImages, peerSnapshots } from './image-store/peer-images.js';
import { createImageStore, noImageStore } from './image-store/store-images.js';
import type { NetworkPartition } from './firewall/partitions.js';
import { keepTraffic } from './firewall/keep-traffic.js';
import type { MachineHost } from './machines/port.js';
import { BackgroundWork } from './model/background.js';
import { systemClock, type Clock } from './model/clock.js';
import { ClientTokens } from './model/idempotency.js';
import { draw, latencyProfiles, type Span } from './model/latency.js';
import { seeded } from './model/random.js';
import { createStore, type Store } from './model/store.js';
import type { Moto } from './moto/client.js';
import { motoLaunches } from './moto/launches.js';
import { motoNetworks } from './moto/networks.js';
import type { RoleKeys } from './context.js';
import type { Settings } from './options.js';

/** The running components from which a {@link Context} is assembled. */
export interface Parts {
  readonly moto: Moto;
  readonly host: MachineHost;
  readonly roleKeys: RoleKeys;
  readonly faults: Faults;
  /** Default: the system clock. */
  readonly clock?: Clock;
}

/** Creates the context that all actions use. */
export function assemble(settings: Settings, parts: Parts): Context {
  const { clock = systemClock } = parts;
  const { snapshotMs } = settings;
  const profile = latencyProfiles[settings.latency];
  const latency =
    snapshotMs === undefined ? profile : { ...profile, snapshot: [snapshotMs, snapshotMs] as const };
  const staleness = stalenessOf(settings, latency.staleness);
  // Separate random streams, so that drawing a boot delay does not change which reads are stale.
  const delays = seeded(settings.seed);
  const lags = seeded(settings.seed ^ 0x5f3759df);
  const work = new BackgroundWork();
  const store = createStore(
    () => draw(lags, staleness),
    () => clock.now(),
    (resourceId) => tagLagMs(parts.faults, resourceId),
  );
  const cuts = new Map<string, NetworkPartition>();
  return {
    accountId: settings.accountId,
    region: settings.region,
    store,
    host: parts.host,
    networks: motoNetworks(parts.moto, settings.defaultVpc),
    launches: motoLaunches(parts.moto),
    plane: parts.moto,
    roleKeys: parts.roleKeys,
    faults: parts.faults,
    notVisibleYet: new NotVisibleYet(parts.faults, clock),
    imageStore:
      settings.imageStore === undefined
        ? noImageStore
        : createImageStore({ folder: settings.imageStore, store, host: parts.host }),
    peerImages: peerImages(settings),
    peerSnapshots: peerSnapshots(settings),
    traffic: keepTraffic({
      plane: parts.moto,
      host: parts.host,
      store,
      work,
      cuts: () => [...cuts.values()],
    }),
    cuts,
    tokens: new ClientTokens(),
    work,
    clock,
    latency,
    lazyLoadMiBps: settings.lazyLoadMiBps,
    mode: { strict: settings.strict, randomBlocks: settings.strict },
    pause: (span) => clock.delay(draw(delays, span), work.signal),
    // At least half the limit, because a call to moto takes long enough to hide a short lag.
    parameterLagMs: () => draw(lags, [staleness[1] / 2, staleness[1]]),
    addressRandom: settings.addresses === 'anywhere' ? seeded(settings.seed) : undefined,
    newPublicIp: () => freePublicIp(store),
  };
}

function stalenessOf(settings: Settings, profile: Span): Span {
  if (settings.staleReads === 'profile') return profile;
  return settings.staleReads === 'off' ? [0, 0] : [0, settings.staleReads.maxMs];
}

/** Picks an unused address from the unrouted benchmark range 198.18.0.0/15. The host refuses one that another cloud uses. */
function freePublicIp(store: Store): string {
  const taken = new Set(store.instances.all().map((instance) => instance.publicIp));
  for (;;) {
    const address = `198.${randomInt(18, 20)}.${randomInt(256)}.${randomInt(1, 255)}`;
    if (!taken.has(address)) return address;
  }
}
