import { join } from 'node:path';
import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { S3Journal } from '@moult/aws';
import { S3CurrentRun } from '@moult/aws/internal';
import { consulService } from '@moult/cli';
import { createBuildSubnet, Laboratory, scripts, takeBlock } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { nothingYet, type Progress, replay } from '@moult/rolling-upgrade/internal';
import { checkOut, type Checkout, recordCloud, recordFixture, releasedCommits, root } from '@moult/tools';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

/** A fixed seed, so that the cloud's delays are repeatable. */
const seed = 0;

const prefix = 'moult/dev/consul/';

/** The commits use one block in turn, because a reservation lasts as long as this process. */
const cidr = `10.${String(await takeBlock(142, 3))}.0.0/16`;

describe.each(releasedCommits)('%s', (commit) => {
  let released: Checkout;
  let lab: Laboratory;
  /** The AMI id of image v1, built by the earlier Moult version under test. */
  let image = '';

  beforeAll(async () => {
    released = await checkOut(root, commit);
    // Use a separate image store: in the shared one, other suites would pick the released commit's image as the newest v1.
    const imageStore = join(root, '.moult', `images-of-${commit}`);
    lab = await Laboratory.open(consulService, seed, ['images/consul/v2'], { imageStore, strict: false });
    image = await buildImage();
  }, 900_000);

  afterAll(() => lab[Symbol.asyncDispose]());

  /**
   * Runs a command of the released commit, and kills it at the first line that matches `killAt`. Matching text is safe here, because a
   * released commit's output never changes.
   */
  async function runReleased([program, ...args]: readonly [program: string, ...string[]], killAt?: RegExp) {
    const command = execa(process.execPath, [...released.program(program), ...args], {
      cwd: released.folder,
      env: { ...lab.env('dev'), MOULT_CIDR: cidr },
      stdin: 'ignore',
      reject: false,
    });
    for await (const line of command.iterable({ from: 'stderr' }))
      if (killAt?.test(line) === true) command.kill('SIGKILL');
    return await command;
  }

  async function buildImage(): Promise<string> {
    const subnet = await createBuildSubnet(lab.clients.ec2);
    const built = await runReleased([
      'packages/image-builder',
      'build',
      'images/consul/v1',
      '--subnet',
      subnet,
    ]);
    // Take the last image id in the output, because the base image's id is printed first.
    const id = built.stdout.match(/\bami-[0-9a-f]{17}\b/g)?.at(-1);
    if (id === undefined) throw new Error(`the released image was not built: ${built.stderr}`);
    return id;
  }

  async function progressOf(run: string): Promise<Progress> {
    const journal = new S3Journal(lab.clients.s3, { bucket: lab.bucket, prefix: `${prefix}journal/${run}/` });
    return replay(nothingYet, await journal.read(0));
  }

  test('an upgrade that the released commands began and were killed in is finished by today’s', async () => {
    const created = await runReleased(['infra/v1', 'create']);
    expect(created.exitCode, created.stderr).toBe(0);
    const [instances, volumes] = [await lab.instances(), await lab.volumes()];
    const { Reservations = [] } = await lab.clients.ec2Reads.send(
      new DescribeInstancesCommand({ InstanceIds: [...instances] }),
    );
    const images = Reservations.flatMap(({ Instances = [] }) => Instances.map(({ ImageId }) => ImageId));
    expect(images).toEqual([image, image, image]);
    const values = new Map([['kept/released', commit]]);
    {
      await using before = await lab.openForObservation();
      await clusterValues(consulService, before.reach).write(values);
    }
    const isRecording = process.env['MOULT_RECORD'] === commit;
    if (isRecording)
      recordFixture(
        commit,
        'identity',
        `${await lab.root('consul-1', 'cat /var/lib/moult/data/identity')}\n`,
      );

    const begun = await runReleased(['infra/v2', 'upgrade'], /attach-volume .*✓/);
    expect(begun.signal, begun.stderr).toBe('SIGKILL');
    if (isRecording) await recordCloud(lab.clients, commit, '');
    const { record } = await new S3CurrentRun(lab.clients.s3, { bucket: lab.bucket, prefix }).read();
    const run = record?.run ?? '';
    expect((await progressOf(run)).phase).toEqual({ kind: 'running' });

    lab.cloud.setStrict(true);
    const resumed = await lab.type([scripts.consul.v2, 'upgrade']);
    expect(resumed.code, resumed.said).toBe(0);
    expect((await progressOf(run)).phase).toEqual({ kind: 'finished', outcome: 'done', left: [] });
    // A resumed run applies no Terraform, so the next upgrade adds the denial that the released role lacks.
    const finished = await lab.instances();
    expect((await lab.type([scripts.consul.v2, 'upgrade'])).code).toBe(0);
    expect(await lab.instances()).toEqual(finished);
    // `plan` exits with 0 only if neither Terraform nor the rollout has a change left.
    const planned = await lab.type([scripts.consul.v2, 'plan']);
    expect(planned.code, planned.said).toBe(0);
    const after = await lab.instances();
    expect(after).toHaveLength(3);
    expect(after.filter((id) => instances.includes(id))).toEqual([]);
    expect(await lab.volumes()).toEqual(volumes);
    await using now = await lab.openForObservation();
    expect(await clusterValues(consulService, now.reach).missing(values)).toEqual([]);
  }, 900_000);
});
