// The paths and markers that the images of described services use. Their scripts are in `images/guest/described`.

/** The variables of a node's scripts. Root writes this file before every start. */
export const environmentFile = '/run/moult-service/environment';

/** Exists until a member's first start is complete, and says what is missing. */
export const unfinishedFile = '/run/moult-service/unfinished';

/** The program that runs one of the image's scripts, by its key under `create`. */
export const runScriptProgram = '/usr/lib/moult/run-script';

/** The image's scripts, each named `create.KEY`. */
export const scriptFolder = '/usr/lib/moult/scripts';

/** The mount point of the data volume. */
export const volumeFolder = '/var/lib/moult/data';

/** Marker files at the top of the data volume. */
export const markers = {
  /** The member has had data, so an empty data directory is refused. */
  founded: 'founded',
  /** The data was discarded on purpose, so the next start rejoins the cluster. */
  rejoin: 'rejoin',
  /** The data directory was prepared, and the server may start without data. */
  prepared: 'prepared',
  /** Names the script that must still succeed after the start. */
  pending: 'pending',
  /** An image with `create.applications` has founded the cluster, which therefore has no shared login. */
  withoutSharedLogin: 'without-shared-login',
} as const;
