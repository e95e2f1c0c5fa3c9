import { removeBlackhole } from './blackhole.js';
import { isWithin } from './cidr.js';
import type { Serial } from './serial.js';

/**
 * How long a removed VPC's blackhole route stays (ms), so that clients' connection retries cannot leave the host. It is removed earlier if
 * a new VPC covers its CIDR block, because the narrower route would take precedence.
 */
const lingerMs = 60_000;

/** The blackhole routes of recently removed VPCs. */
export interface LingeringBlackholes {
  /** Schedules the removal of this block's route, serialized with other network changes. */
  linger(cidr: string): void;
  /**
   * Claims a CIDR block for a new VPC. Call the returned function once the VPC has its own blackhole route, to remove those of earlier VPCs
   * inside the block.
   */
  takeOver(cidr: string): () => Promise<void>;
  stop(): void;
}

export function createLingering(cloudId: string, serial: Serial): LingeringBlackholes {
  const fading = new Map<string, NodeJS.Timeout>();
  return {
    linger: (cidr) => {
      const fade = setTimeout(() => {
        const faded = async (): Promise<void> => {
          // Keep the blackhole route if a new VPC has claimed its CIDR block since the timer was set.
          if (fading.get(cidr) !== fade) return;
          fading.delete(cidr);
          await removeBlackhole(cloudId, cidr);
        };
        void serial(faded).catch(() => undefined);
      }, lingerMs).unref();
      fading.set(cidr, fade);
    },
    takeOver: (cidr) => {
      const taken = [...fading.keys()].filter((one) => isWithin(one, cidr));
      for (const one of taken) {
        clearTimeout(fading.get(one));
        fading.delete(one);
      }
      return async () => {
        for (const one of taken) if (one !== cidr) await removeBlackhole(cloudId, one);
      };
    },
    stop: () => {
      for (const timer of fading.values()) clearTimeout(timer);
    },
  };
}
