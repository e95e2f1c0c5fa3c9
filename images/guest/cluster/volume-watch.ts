import type { ImageDefinitionInput } from '@moult/image-builder';

type Files = NonNullable<ImageDefinitionInput['files']>;

const units = '/etc/systemd/system';

/** The unit that tests the data volume while it is mounted, so that `status` can name a stall. */
export const watchFiles: Files = [
  { from: 'guest/volume/watch-volume', to: '/usr/lib/moult/watch-volume', mode: 0o755 },
  { from: 'guest/volume/watch-volume.conf', to: `${units}/moult-data.service.d/watch-volume.conf` },
  { from: 'guest/volume/moult-volume-watch.service', to: `${units}/moult-volume-watch.service` },
];

/**
 * Makes an image of `clusterImage` fence a leader whose data volume has stalled. The image needs Python, and the service's folder two files:
 * `fence/fence.conf` with the variables of `fence.sh`, and the program `fence/fence-hook`.
 */
export function addFence(image: ImageDefinitionInput): ImageDefinitionInput {
  return {
    ...image,
    files: [
      ...(image.files ?? []),
      { from: 'guest/volume/fence.sh', to: '/usr/lib/moult/fence.sh' },
      { from: 'guest/volume/stalled_leader.py', to: '/usr/lib/moult/stalled_leader.py' },
      { from: 'service/fence/fence-hook', to: '/usr/lib/moult/fence-hook', mode: 0o755 },
      { from: 'service/fence/fence.conf', to: `${units}/moult-volume-watch.service.d/fence.conf` },
    ],
    tests: [...image.tests, { script: 'guest/volume/test-fence.sh' }],
  };
}
