import { boundarySchema, clientSourceSchema } from '@moult/cluster-stack/internal';
import { z } from 'zod';
import { clusterNameSchema } from '../account/settings/cluster-name.js';
import type { CheckOptions, ClusterDefinition } from '../account/settings/define-cluster.js';
import { parseDuration } from '../account/settings/duration.js';
import { archiveSchema, networkSchema, settingSchema } from './resolved.js';
import { keys } from './strict-keys.js';

/** The maximum number of user tags. EC2 allows 50 per resource, and Moult needs some itself. */
const maxTags = 30;

const text = z.string('must be a string').trim().min(1, 'must not be empty');
const path = z.string('must be a path').min(1, 'must not be empty');
const list = <Item>(item: z.ZodType<Item>): z.ZodType<readonly Item[]> => z.array(item, 'must be a list');
const yesOrNo = z.boolean('must be true or false');
const source = z.string('must be a string').trim().toLowerCase().pipe(clientSourceSchema);

/**
 * The schema of user tags. EC2 refuses keys with spaces or slashes because the tags are exposed in instance metadata, and IAM restricts the
 * values.
 */
const tags = z
  .record(z.string(), z.string('must be a string'), 'must be an object of strings')
  .superRefine((all, context) => {
    const report = (key: string, message: string): void =>
      context.addIssue({ code: 'custom', path: [key], message });
    const seen = new Set<string>();
    for (const [key, value] of Object.entries(all)) {
      if (!/^[\w+\-=.:@]{1,128}$/.test(key) || /^(\.\.?|_index)$/.test(key))
        report(key, 'a key must have 1 to 128 letters, digits and + - = . _ : @, without spaces or slashes');
      else if (/^(aws:|moult:|name$)/i.test(key)) report(key, 'is reserved: use another key');
      else if (seen.has(key.toLowerCase()))
        report(key, 'differs from another key only in case, which IAM refuses');
      else if (!/^[\p{L}\p{Z}\p{N}_.:/=+\-@]{0,256}$/u.test(value))
        report(key, 'a value may have up to 256 letters, digits, spaces and + - = . _ : / @');
      seen.add(key.toLowerCase());
    }
    if (seen.size > maxTags) context.addIssue(`must have at most ${String(maxTags)} tags`);
  });

const version = z
  .string('must be a string like 1.2.3')
  .trim()
  .transform((given) => given.replace(/^v/i, ''))
  .pipe(z.string().regex(/^\d[0-9A-Za-z.+-]*$/, 'must be an exact version like 1.2.3'));
const settings = z.record(z.string(), settingSchema, 'must be an object');

/** A release number, which may be written as `17` or `'17'`. */
const major = z
  .union([z.int().min(1), text.regex(/^[1-9]\d?$/, 'must be a whole number')], 'must be a whole number')
  .transform(Number);

const archive = keys({
  // Plain HTTP is allowed, because the checksum authenticates the content.
  url: z
    .url({ protocol: /^https?$/, error: 'must be an HTTP or HTTPS URL; use file for a local path' })
    .refine(
      (url) => !/^\w+:\/\/[^/]*@/.test(url),
      'must not contain credentials, because the definition is stored: download the archive, and use file',
    )
    .exactOptional(),
  file: path.exactOptional(),
  sha256: text.toLowerCase().regex(/^[0-9a-f]{64}$/, 'must be 64 hexadecimal digits'),
})
  .refine(({ url, file }) => (url === undefined) !== (file === undefined), 'must have either url or file')
  .pipe(archiveSchema);

const serviceOptions = {
  settings: settings.exactOptional(),
  source: archive.exactOptional(),
  extensions: list(
    text.toLowerCase().regex(/^[a-z][a-z0-9_-]*$/, 'must be the name of an extension'),
  ).exactOptional(),
  upgradeFrom: major.exactOptional(),
  usesNodeRole: yesOrNo.exactOptional(),
};

const ageMessage = "must be an age like '90m', '26h' or '7d', or false";

const accountId = text.regex(/^\d{12}$/, 'must be the twelve digits of an AWS account');

const options = {
  image: keys({
    base: keys({ name: text, owners: list(text).exactOptional() }).exactOptional(),
    debian: major.exactOptional(),
    architecture: z.enum(['x86_64', 'arm64'], 'must be x86_64 or arm64').exactOptional(),
    files: list(
      keys({
        from: path,
        to: path.startsWith('/', 'must be an absolute path'),
        mode: z.int('must be a number like 0o644').min(0).max(0o7777).exactOptional(),
      }),
    ).exactOptional(),
    scripts: list(path).exactOptional(),
    tests: list(path).exactOptional(),
    folder: path.exactOptional(),
    id: text.regex(/^ami-[0-9a-f]{8,17}$/, 'must be an image id like ami-0123456789abcdef0').exactOptional(),
    templateVersion: z.int('must be a version number').positive('must be a version number').exactOptional(),
    launchConfiguration: text.exactOptional(),
  }).exactOptional(),
  nodes: z.number('must be a number').exactOptional(),
  instanceType: text.toLowerCase().exactOptional(),
  volume: keys({
    sizeGiB: z.int('must be a whole number').min(1).max(16_384).exactOptional(),
    type: z.enum(['gp2', 'gp3', 'io1', 'io2'], 'must be gp2, gp3, io1 or io2').exactOptional(),
    iops: z.int('must be a whole number').min(100).max(256_000).exactOptional(),
    throughput: z.int('must be a whole number of MiB/s').exactOptional(),
  }).exactOptional(),
  network: networkSchema.exactOptional(),
  clients: z
    .union([z.literal('none'), z.array(text.toLowerCase())], "must be a list, or 'none'")
    .exactOptional(),
  tags: tags.exactOptional(),
  monitoring: keys({
    policies: list(boundarySchema).exactOptional(),
    ports: list(
      keys({
        port: z.int('must be a port number').min(1).max(65_535),
        protocol: z.enum(['tcp', 'udp'], 'must be tcp or udp').exactOptional(),
        from: list(source).refine((all) => all.length > 0, 'must name at least one source'),
      }),
    ).exactOptional(),
  }).exactOptional(),
  clusterSettings: z
    .record(
      z.string().toLowerCase(),
      z.union([z.string(), z.number(), z.boolean()], 'must be a string, a number or a boolean'),
      'must be an object',
    )
    .exactOptional(),
  logicalSlots: z
    .record(
      z.string(),
      z.union(
        [z.literal(false), keys({ database: z.string().min(1), plugin: text.exactOptional() })],
        'must be false, or an object with the strings database and plugin',
      ),
      'must be an object',
    )
    .exactOptional(),
  pointInTimeRecovery: z
    .union(
      [
        yesOrNo,
        keys({
          retentionDays: z.int('must be a whole number').min(1).max(3650).exactOptional(),
          baseBackupHours: z.int('must be a whole number').min(1).max(168).exactOptional(),
        }),
      ],
      'must be true, false, or an object with the whole numbers retentionDays and baseBackupHours',
    )
    .exactOptional(),
  backup: keys({
    maxAge: z
      .union([z.string(), z.literal(false)], ageMessage)
      .refine((age) => age === false || (parseDuration(age) ?? 0) > 0, ageMessage)
      .exactOptional(),
    copyTo: z.union([text, z.literal(false)], 'must be the name of an environment, or false').exactOptional(),
  }).exactOptional(),
  authentication: yesOrNo.exactOptional(),
  strategy: z.enum(['swap', 'replace'], 'must be swap or replace').exactOptional(),
  permissionsBoundary: boundarySchema.exactOptional(),
  requireRehearsal: yesOrNo.exactOptional(),
  adopted: text.exactOptional(),
  region: text.exactOptional(),
  account: accountId.exactOptional(),
  kmsKey: text
    .regex(/^arn:[\w-]+:kms:[\w-]+:\d{12}:key\/\S+$/, 'must be the ARN of a key, not an alias')
    .exactOptional(),
  keyPair: text.exactOptional(),
  stateBucket: text.exactOptional(),
  stateBucketOwner: accountId.exactOptional(),
  via: text.exactOptional(),
  operatorCidr: text.exactOptional(),
  rollout: z.record(z.string(), z.unknown(), 'must be an object').exactOptional(),
  // `checks` is validated later: after the environment's overrides are merged, and only by the commands that use it.
  checks: z.custom<CheckOptions>().exactOptional(),
};

const environment = keys({
  service: keys({ version: version.exactOptional(), ...serviceOptions }).exactOptional(),
  ...options,
});

/** Validates a definition as it is written. Every issue has the path of its key. */
export const definitionSchema: z.ZodType<ClusterDefinition> = keys({
  name: z.string('must be a string').pipe(clusterNameSchema),
  service: keys({ name: text.toLowerCase(), version, ...serviceOptions }),
  ...options,
  environments: z
    .record(z.string(), environment, 'must be an object like { staging: {}, prod: {} }')
    .refine((all) => Object.keys(all).length > 0, 'must name at least one environment'),
});
