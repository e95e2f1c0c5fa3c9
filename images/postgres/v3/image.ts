import type { ImageDefinitionInput } from '@moult/image-builder';
import { debianPostgres, postgresImage } from '@moult/postgres-images/shared-1';

/** PostgreSQL 17.12 on Debian 13. It also contains the 15.20 of image v2, which a major upgrade needs to read the old data. */
export const image: ImageDefinitionInput = postgresImage({
  version: 'v3',
  base: 'debian-13-amd64-*',
  sources: debianPostgres['17.12'],
});
