/** The directory for temporary build files. It is on tmpfs, so nothing in it reaches the image. */
export const workDir = '/run/moult-build';
