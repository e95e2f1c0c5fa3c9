import { ownConsul } from '../own-consul.js';

/** The upgrade's target image: Debian 12, with the same Consul version as the first image. */
export const image = ownConsul('v2', 'debian-12-amd64-*');
