import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { builtInServices } from '@moult/cli/internal';
import { createBuildSubnet, imageStore, Laboratory, phrases, takeBlock } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { packagedVersions, terraformVariables } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const operatorLink = { roundTripMs: 250, uplinkBitsPerSecond: 5_000_000 };

/** The lifetime of each set of credentials. The bake times of one upgrade add up to two of them. */
const sessionSeconds = 75;

const rollout = { canaryBakeMs: 90_000, bakeMs: 30_000, deadlinesMs: { prove: 3_600_000 } };

/** 21 MiB of random bytes, in values that every service accepts. */
const bulk = new Map(
  Array.from({ length: 112 }, (_, at) => [
    `moult/bulk/${String(at)}`,
    randomBytes(192 * 1024).toString('base64'),
  ]),
);
const later = new Map([['moult/later', 'written after the backup']]);

/** Gives the commands a web identity in place of keys, as in a CI job. */
async function signIn(team: TeamFolder, lab: Laboratory): Promise<void> {
  await team.write('token', lab.cloud.webIdentityToken({ seconds: 3_600 }));
  const withoutKeys = Object.entries(lab.env('dev')).filter(
    ([name]) => !/^(AWS_(ACCESS|SECRET|SESSION)_|MOULT_SETTINGS)/.test(name),
  );
  team.variables = {
    ...Object.fromEntries(withoutKeys),
    ...terraformVariables(),
    MOULT_HOME: '',
    AWS_WEB_IDENTITY_TOKEN_FILE: join(team.path, 'token'),
    AWS_EC2_METADATA_DISABLED: 'true',
  };
}

/** Selects a new role that has only the policies for a command line, or the administrator's role if the line needs it. */
async function selectRole(team: TeamFolder, lab: Laboratory, line: string): Promise<void> {
  const select = (role: string): void => {
    team.variables = { ...team.variables, AWS_ROLE_ARN: `arn:aws:iam::123456789012:role/${role}` };
  };
  select('administrator');
  const policies = await team.readPolicies(line);
  if (policies === null) return;
  const role = `${line.split(' ')[0] ?? ''}-${randomBytes(4).toString('hex')}`;
  lab.audit.attachToRole(role, policies);
  select(role);
}

/** Writes the definition of a small cluster, and returns a function that rewrites it with more keys. */
async function define(team: TeamFolder, name: string): Promise<(more: object) => Promise<void>> {
  const definition = {
    name,
    service: { name, version: packagedVersions[name] },
    volume: { sizeGiB: 2 },
    rollout,
    environments: { dev: { network: { cidr: `10.${String(await takeBlock(64, 26))}.0.0/16` } } },
  };
  const write = (more: object): Promise<void> =>
    team.write(
      'moult.config.ts',
      `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify({ ...definition, ...more })});\n`,
    );
  await write({});
  return write;
}

const services = await Promise.all(builtInServices.map((one) => one.load()));

test.each(services.filter((one) => one.provisioning !== undefined).map((one) => [one.name, one] as const))(
  '%s is created, upgraded, backed up and restored from 250 ms away, on a slow uplink and with short-lived credentials',
  async (name, service) => {
    await using team = await TeamFolder.withCheckout();
    const cloud = { imageStore, strict: true, defaultVpc: false, sessionSeconds, operatorLink };
    await using lab = await Laboratory.open(service, 3, [], cloud);
    const moult = async (line: string): Promise<string> => {
      await selectRole(team, lab, line);
      const began = Date.now();
      const said = await team.moult(line);
      process.stdout.write(
        `$ moult ${line} (${String(Math.round((Date.now() - began) / 1_000))} s)\n${said}\n`,
      );
      return said;
    };
    /** Uses the cluster as its applications do, which are not behind the operator's link. */
    const nearby = async <Result>(
      work: (members: ReturnType<typeof clusterValues>) => Promise<Result>,
    ): Promise<Result> => {
      await lab.cloud.setOperatorLink(undefined);
      await using opened = await lab.openForObservation();
      const result = await work(clusterValues(service, { ...opened.reach, memberMs: 60_000 }));
      await lab.cloud.setOperatorLink(operatorLink);
      return result;
    };
    await signIn(team, lab);
    const redefine = await define(team, name);
    const build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
    await moult(build);
    await moult('apply dev --yes');
    await nearby((members) => members.write(bulk));

    const before = await lab.instances();
    // 6 MiB, which `apply` uploads to the state bucket.
    await team.write('exporter', randomBytes(3 * 1024 * 1024).toString('hex'));
    await redefine({ image: { files: [{ from: 'exporter', to: '/opt/exporter' }] } });
    // The first build has already uploaded the same sources over the link.
    await lab.cloud.setOperatorLink(undefined);
    await moult(build);
    await lab.cloud.setOperatorLink(operatorLink);
    const began = Date.now();
    const upgraded = await moult('apply dev --yes --backup');
    expect(Date.now() - began).toBeGreaterThan(2 * sessionSeconds * 1_000);
    expect((await lab.instances()).filter((id) => !before.includes(id))).toHaveLength(3);
    expect(Number(new RegExp(`${phrases.roundTrips} (\\d+) ms`).exec(upgraded)?.[1])).toBeGreaterThanOrEqual(
      operatorLink.roundTripMs - 10,
    );

    if (service.backup !== undefined) {
      await moult('backup dev');
      await nearby((members) => members.write(later));
      await moult('restore dev --yes');
      expect(await nearby((members) => members.missing(later))).toHaveLength(3);
    }
    for (const part of [0, 1]) {
      // One response of MongoDB holds at most 16 MiB.
      const half = new Map([...bulk].filter((_, at) => at % 2 === part));
      expect(await nearby((members) => members.missing(half))).toEqual([]);
    }
    await moult('plan dev');
  },
  3_600_000,
);
