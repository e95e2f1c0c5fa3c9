import { CreateTagsCommand, DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { etcd } from '@moult/etcd-probe/service';
import { expectReason, Laboratory, phrases, scripts, settingsWith } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v2 } = scripts.etcd;
const values: ReadonlyMap<string, string> = new Map([['kept/1', 'value']]);

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(etcd, 1, ['images/etcd/src/testing/never-healthy']);
  const end = await lab.type([v2, 'create']);
  if (end.code !== 0) throw new Error(end.said);
}, 900_000);

afterAll(() => lab[Symbol.asyncDispose]());

async function imageOf(version: string): Promise<string> {
  const Filters = [
    { Name: 'tag:moult:image', Values: ['etcd'] },
    { Name: 'tag:moult:version', Values: [version] },
  ];
  const { Images = [] } = await lab.clients.ec2.send(
    new DescribeImagesCommand({ Owners: ['self'], Filters }),
  );
  return Images[0]?.ImageId ?? '';
}

async function setVersion(image: string, Value: string): Promise<void> {
  await lab.clients.ec2.send(
    new CreateTagsCommand({ Resources: [image], Tags: [{ Key: 'moult:version', Value }] }),
  );
}

test('after a bad image of the same release, rollback returns to the image that the run started from', async () => {
  {
    await using cluster = await lab.openForObservation();
    await clusterValues(etcd, cluster.reach).write(values);
  }
  const [before, { imageId: good }] = [await lab.instancesByNode(), await lab.describe()];
  const bad = await imageOf('v2-never-healthy');
  await setVersion(bad, 'v2');
  try {
    const deadlinesMs = { 'start-service': 30_000, prove: 30_000 };
    const env = { MOULT_SETTINGS: settingsWith({ deadlinesMs }), MOULT_IMAGE_ID: bad };
    const halted = await lab.type([v2, 'upgrade'], { env });
    expect(halted.code, halted.said).toBe(3);
    expect(halted.said).toMatch(/^next: .*rollback$/m);

    const journal = (await lab.type([v2, 'journal', '--json'])).data;
    const refused = await lab.type([v2, 'rollback', '--previous-release']);
    expectReason(refused, 'no-way-back');
    expect((await lab.type([v2, 'journal', '--json'])).data).toBe(journal);

    const back = await lab.type([v2, 'rollback'], { env: { MOULT_IMAGE_ID: bad } });
    expect(back.code, back.said).toBe(0);
    expect(await lab.describe()).toMatchObject({ release: 'infra-etcd-v2', imageId: good });
    const again = await lab.type([v2, 'rollback']);
    expect(again.said).toContain(phrases.nothingToDo);
  } finally {
    // Restore the image's version tag, because other tests reuse the image.
    await setVersion(bad, 'v2-never-healthy');
  }
  const after = await lab.instancesByNode();
  expect(Object.keys(before).filter((node) => before[node] !== after[node])).toHaveLength(1);
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(etcd, cluster.reach).missing(values)).toEqual([]);
}, 600_000);
