import { type Config, mergeConfig, sources, defaultStateBucket, defaults } from '@moult/operator/internal';
import { meanings } from '@moult/operator/internal/flags';
import { markdownTable } from './markdown-table.js';

const keys = Object.keys(sources) as (keyof Config)[];

/** Descriptions of the defaults that are not literal values. */
const found: Partial<Readonly<Record<keyof Config, string>>> = {
  cluster: "the service's name",
  zones: 'the first three that offer the instance type',
  cidr: 'a free /16 of 10.0.0.0/8',
  identityFile: "the key pair's key, where SSH finds it",
  subnets: 'a new VPC',
  publicAddresses: '`no`',
  reserveAddresses: '`no`',
  hostedZone: 'none',
  domain: '`CLUSTER.ENVIRONMENT`',
  clients: 'none',
  via: 'the route in `~/.ssh/config`',
  operatorCidr: "this machine's public address, or the private address of the `--via` host",
  stateBucket: `\`${defaultStateBucket('ACCOUNT', 'REGION')}\``,
  stateBucketOwner: 'the account of the credentials',
  imageId: 'the newest tested image of the release',
  permissionsBoundary: 'none',
  expires: 'never',
  settings: '[defaults](engine-settings.md)',
};

/** Every setting: where it may be given, its default and its meaning. */
export function configurationTable(): string {
  const given = Object.fromEntries(keys.map((key) => [key, defaultOf(key)]));
  return markdownTable(
    ['key in `moult.config.ts`', 'flag', 'variable', 'default', 'meaning'],
    keys.map((key) => {
      const { flag, variable } = sources[key];
      // Strips the default from the description, because the table has a separate column for it.
      const [meaning = ''] = meanings[key].split('; default: ');
      return [`\`${key}\``, `\`${flag}\``, `\`${variable}\``, given[key] ?? '', meaning];
    }),
  );
}

const name = 'moult.config.ts';

/** A minimal valid configuration. */
const least = { environment: 'prod', region: 'eu-central-1', keyPair: 'operator' };

function defaultOf(key: keyof Config): string {
  const nothing = mergeConfig({ flags: {}, environment: {}, file: { name, values: {} } });
  const missing = nothing.kind === 'wrong' ? nothing.problems : [];
  if (missing.some((problem) => problem.startsWith(`${key} is not set`))) return 'required';
  const merged = mergeConfig({ flags: {}, environment: {}, file: { name, values: least } });
  if (merged.kind === 'wrong') throw new Error(merged.problems.join(' '));
  const value = { ...defaults, ...merged.config }[key];
  const says = typeof value === 'string' || typeof value === 'number' ? `\`${value}\`` : found[key];
  if (says === undefined) throw new Error(`${key} has no default here: say what happens without it.`);
  return says;
}
