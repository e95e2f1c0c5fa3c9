import type { CondaBuild, SourceVariant } from '@moult/image-builder/internal';
import { debian, debianPostgres } from '../recipe/postgres-sources.js';

/** A server with its client package, built by Debian or conda-forge. */
export interface ServerBuild {
  readonly server: SourceVariant;
  readonly client: SourceVariant;
}

function conda(id: string, sha256: string): CondaBuild {
  const [name = '', version = '', build = ''] = id.split('=');
  return { package: name, version, build, sha256 };
}

/** The libraries of conda-forge's servers that Debian 13 lacks. `25-postgres.sh` lists them too. */
const dependencies = [
  conda('icu=78.3=py310h44b86e0_2', '9f07834f0c546ab14d885ce0366285f61f44e326c0edd1fc63b8294e113ae432'),
  conda('libiconv=1.18=h0cb94f2_3', 'f943117edb9cd4d9c61cc972eee5a34291dc55ea7a6e9e38da104995841cbcb6'),
  conda('libxml2-16=2.15.4=hf3af7cc_1', 'd1906463070c21f3215cd5de93164f31c44d5bac6ae9b5d8f5adf42b1e304039'),
  conda('libxslt=1.1.45=h8e12856_1', '3beb51b5ce8d2e0690b8517d3d955972d502cfbe2899279cbb9cbb6ff134d360'),
];

function condaServer(server: CondaBuild, libpq: CondaBuild): ServerBuild {
  return { server: { kind: 'conda', ...server, dependencies }, client: { kind: 'conda', ...libpq } };
}

function debianServer(version: keyof typeof debianPostgres): ServerBuild {
  const [server, client] = debianPostgres[version].sources.flatMap(({ variants }) => variants);
  if (server === undefined || client === undefined) throw new Error(`PostgreSQL ${version} has no packages.`);
  return { server, client };
}

/** The builds for Debian 12, oldest first. */
export const serversFor12: readonly ServerBuild[] = [debianServer('15.18'), debianServer('15.20')];

/** The builds for Debian 13, oldest first. conda-forge's 16 is left out: without ICU and LZ4, it cannot read all data of other builds. */
export const serversFor13: readonly ServerBuild[] = [
  ...serversFor12,
  condaServer(
    conda('postgresql=17.9=h555ee5c_0', '30d96f3f232fe254fbba4ebf467f1bcc5a24882a9b361a13b66df9c5ccad5252'),
    conda('libpq=17.9=h9abb657_0', '88f1776a0662724b1ba8921c916e6e9726db238387a7fa361e833b6c1e1778f2'),
  ),
  condaServer(
    conda('postgresql=17.10=he06dc6e_0', 'b08588046619149cd029eadb9068bfc3730c7dc146ac36a14afcf02e65a10800'),
    conda('libpq=17.10=hd5a49e9_0', 'cc4b0536b66e11e2b29f1aa3b5d5230a2d86cb19feff55e0b0d89c7443af14e3'),
  ),
  debianServer('17.12'),
  condaServer(
    conda('postgresql=18.6=hcb5e64f_3', 'e764d45ed304b00810b66aed3dda1cabfe81e724455ad91217fcb83fc3f9f5c5'),
    conda('libpq=18.6=h3883810_3', '60fa3b973f6f68a367171336382d801404ee7b38c987c3b6a55c207086f736de'),
  ),
];

/** conda-forge's extensions, by the name of the publisher's package. */
export const condaExtensions: Readonly<Record<string, CondaBuild>> = {
  'postgresql-17-pgvector': conda(
    'pgvector=0.8.1=h64af21c_0',
    'da420325f0f5b13cc20f33156dfc932a5c9fbbe326990f1721f9ff6566554aa6',
  ),
  'postgresql-18-pgvector': conda(
    'pgvector=0.8.1=ha802094_1',
    '011a4ef749559751530bf40fde42d6d1f23a0ac8f32a524c535032ad3f162dd2',
  ),
};

/** Debian 13's extensions. */
export const debianExtensions: readonly SourceVariant[] = [
  debian([
    'trixie',
    'postgresql-17-pgvector',
    '0.8.0-1',
    '6e8a457eb252617b66cf7b2908c736127eae43703fffec94492ac131ca921515',
  ]),
  debian([
    'trixie',
    'postgresql-17-postgis-3',
    '3.5.2+dfsg-1',
    '4e59c5c0c27b98675ea65c7018166b1f8e48282e17801b149bf3e241e3d1b30d',
  ]),
  debian([
    'trixie',
    'postgresql-17-postgis-3-scripts',
    '3.5.2+dfsg-1',
    'e19b04d69f856f339f3813ac2b5fdc8b0e6708dd4c3abe0aa5ebf128736a2edf',
  ]),
];
