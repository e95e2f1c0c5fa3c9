import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A benchmark of one parser. Packages are imported lazily, because each case is measured in isolation. */
interface Case {
  readonly name: string;
  /** Generates an input that is `times` the usual size. */
  readonly write: (times: number) => Promise<string>;
  /** Does the setup, and returns the function to measure. */
  readonly prepare: (text: string) => Promise<() => unknown>;
}

/** Every parser whose input grows with the user's data. */
export const cases: readonly Case[] = [
  {
    name: 'history of 20,000 operations: read and judged',
    write: async (times) => {
      const { printHistory } = await import('@moult/history-checker');
      const { simulate } = await import('@moult/history-checker/simulator');
      return printHistory(simulate({ seed: 1, clients: 10, keys: 50, operations: 20_000 * times }).history);
    },
    prepare: async (text) => {
      const { judge, parseHistory } = await import('@moult/history-checker');
      return () => {
        const parsed = parseHistory(text);
        if (parsed.kind === 'history') judge(parsed.history);
      };
    },
  },
  {
    name: 'report of 5 minutes under traffic: read, drawn and compared',
    write: async (times) => {
      const { printReport } = await import('@moult/report');
      const { longReport } = await import('./long-records.js');
      return printReport(longReport(times));
    },
    prepare: async (text) => {
      const { diffReports, parseReport, renderHtml } = await import('@moult/report');
      return () => {
        const parsed = parseReport(text);
        if (parsed.kind !== 'report') throw new Error(parsed.because);
        renderHtml(parsed.report);
        diffReports(parsed.report, parsed.report);
      };
    },
  },
  {
    name: 'journal of 150 entries: read from S3 in memory and replayed',
    write: async (times) => {
      const { longJournal } = await import('./long-records.js');
      const named = longJournal(150 * times).map((entry): readonly [string, string] => [
        `journal/${String(entry.seq).padStart(10, '0')}.json`,
        JSON.stringify(entry),
      ]);
      return JSON.stringify(Object.fromEntries(named));
    },
    prepare: async (text) => {
      const { S3Journal } = await import('@moult/aws');
      const { nothingYet, replay } = await import('@moult/rolling-upgrade');
      const { bucketOf } = await import('../released/stored.js');
      const s3 = bucketOf(JSON.parse(text) as Readonly<Record<string, string>>);
      return async () =>
        replay(nothingYet, await new S3Journal(s3, { bucket: 'state', prefix: 'journal/' }).read(0));
    },
  },
  {
    name: 'image definition with 20 files, 2 MiB: read and checked',
    write: async (times) => {
      const folder = await mkdtemp(join(tmpdir(), 'moult-bench-'));
      const script = `#!/bin/sh\n${'echo "a line of a script"\r\n'.repeat(4_000)}`;
      const names = Array.from({ length: 20 * times }, (_, index) => `${String(index)}.sh`);
      for (const name of names) await writeFile(join(folder, name), script);
      return JSON.stringify({ folder, names });
    },
    prepare: async (text) => {
      const { checkDefinition } = await import('@moult/image-builder');
      const { folder, names } = JSON.parse(text) as {
        readonly folder: string;
        readonly names: readonly string[];
      };
      const image = {
        name: 'demo',
        version: 'v1',
        base: { name: 'debian-*', owners: ['1'] },
        files: names.map((from) => ({ from, to: `/opt/${from}` })),
        tests: [{ script: '0.sh' }],
      };
      return () => checkDefinition(image, { file: 'image.ts', folder });
    },
  },
  {
    name: 'console of a machine, 64 KiB: host keys found',
    write: async (times) => {
      const { newLoginKey } = await import('@moult/aws');
      const keys = `-----BEGIN SSH HOST KEY KEYS-----\n${newLoginKey('host').publicKey}\n-----END SSH HOST KEY KEYS-----\n`;
      const line = '[    1.234567] cloud-init[512]: a line of a boot that takes its time\r\n';
      return `${keys}${line.repeat(Math.round((64 * 1024 * times) / line.length))}`;
    },
    prepare: async (text) => {
      const { hostKeysInConsole } = await import('@moult/aws');
      return () => {
        if (hostKeysInConsole(text).length === 0) throw new Error('no host key was found');
      };
    },
  },
  {
    name: 'answer of a member that lists 1,000 others: read',
    write: (times) => {
      const tags = { role: 'node', dc: 'dc1', id: '7b6e4a0c-3a52-4b0e-9b7c-0f8f3a1d2e4f', build: '1.8.7' };
      const members = Array.from({ length: 1_000 * times }, (_, index) => ({
        Name: `client-${String(index)}`,
        Addr: '10.0.0.1',
        Status: 1,
        Tags: tags,
      }));
      return Promise.resolve(JSON.stringify(members));
    },
    prepare: async (text) => {
      const { consulClient } = await import('@moult/consul-probe');
      const bytes = Buffer.from(text);
      const request = () =>
        Promise.resolve({ status: 200, headers: new Map<string, string>(), body: inPieces(bytes) });
      return () => consulClient({ label: 'member', request }).agentMembers();
    },
  },
  {
    name: 'answer of EC2 that describes 100 instances: read',
    write: (times) => Promise.resolve(instancesXml(100 * times)),
    prepare: async (text) => {
      const { EC2Client } = await import('@aws-sdk/client-ec2');
      const { clusterInstances } = await import('@moult/aws');
      const response = { statusCode: 200, headers: {}, body: Buffer.from(text) };
      const ec2 = new EC2Client({
        region: 'us-east-1',
        credentials: { accessKeyId: 'x', secretAccessKey: 'x' },
        requestHandler: { handle: () => Promise.resolve({ response }) },
        streamCollector: (bytes: Uint8Array) => Promise.resolve(bytes),
      });
      return () => clusterInstances(ec2, { environment: 'prod', cluster: 'consul' });
    },
  },
];

/** Splits bytes into chunks, as a socket would. */
async function* inPieces(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  const length = 65_536;
  for (let at = 0; at < bytes.length; at += length)
    yield await Promise.resolve(bytes.subarray(at, at + length));
}

function instancesXml(count: number): string {
  const tags = Array.from(
    { length: 10 },
    (_, index) => `<item><key>tag-${String(index)}</key><value>a value of a tag</value></item>`,
  ).join('');
  const one = (index: number): string =>
    `<item><instancesSet><item><instanceId>i-${index.toString(16).padStart(17, '0')}</instanceId><imageId>ami-1</imageId><instanceState><code>16</code><name>running</name></instanceState><placement><availabilityZone>us-east-1a</availabilityZone></placement><privateIpAddress>10.0.0.1</privateIpAddress><tagSet>${tags}</tagSet></item></instancesSet></item>`;
  const items = Array.from({ length: count }, (_, index) => one(index)).join('');
  return `<DescribeInstancesResponse><reservationSet>${items}</reservationSet></DescribeInstancesResponse>`;
}
