import type { LocalCloud } from '../cloud.js';
import { shellExports } from './shell-exports.js';

/** The properties of a cloud that `up` prints after starting it. */
export type AnnouncedCloud = Pick<
  LocalCloud,
  | 'cloudId'
  | 'endpoint'
  | 'region'
  | 'seed'
  | 'baseImageId'
  | 'callLogPath'
  | 'env'
  | 'damagedImages'
  | 'enforcesSecurityGroups'
  | 'whyNotEnforced'
>;

/** Formats the output of `up`: `data` as shell exports or a JSON line, and `words` as text that includes the host's limitations. */
export function announcement(
  cloud: AnnouncedCloud,
  asJson: boolean,
): { readonly data: string; readonly words: string } {
  const { cloudId, baseImageId, seed, damagedImages, whyNotEnforced } = cloud;
  const words = [
    `Cloud ${cloudId}, base image ${baseImageId}, seed ${seed}. Ctrl-C ends it.\n`,
    ...damagedImages.map(
      ({ imageId, reason }) => `The image store's ${imageId} is damaged and was skipped. ${reason}\n`,
    ),
    ...(whyNotEnforced === undefined
      ? []
      : [`Security groups are recorded here, not enforced: ${whyNotEnforced}\n`]),
  ];
  return {
    data: asJson ? `${JSON.stringify(description(cloud))}\n` : shellExports(cloud.env),
    words: words.join(''),
  };
}

function description(cloud: AnnouncedCloud): Record<string, unknown> {
  const { cloudId, endpoint, region, seed, baseImageId, callLogPath, env } = cloud;
  const { enforcesSecurityGroups, whyNotEnforced } = cloud;
  return {
    cloudId,
    endpoint,
    region,
    seed,
    baseImageId,
    callLogPath,
    env,
    enforcesSecurityGroups,
    ...(whyNotEnforced === undefined ? {} : { whyNotEnforced }),
  };
}
