import type { ImageDefinitionInput } from '@moult/image-builder';
import { debianPostgres, postgresImage } from '@moult/postgres-images/shared-1';

/** PostgreSQL 15.20 on Debian 13. An upgrade from v1 changes the operating system and keeps the data format. */
export const image: ImageDefinitionInput = postgresImage({
  version: 'v2',
  base: 'debian-13-amd64-*',
  sources: debianPostgres['15.20'],
});
