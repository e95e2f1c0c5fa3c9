export { postgresImage } from './postgres-image.js';
export { debianPostgres } from './postgres-sources.js';
