export { postgresImage, type PostgresImageOptions } from './postgres-image.js';
export { debianPostgres, type PostgresSources } from './postgres-sources.js';
