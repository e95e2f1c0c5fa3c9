import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fetchPackages } from '@moult/member-fixture';
import { execa } from 'execa';
import { z } from 'zod';

const root = resolve(import.meta.dirname, '../../..');

/** The folder of the shipped alert rules and scrape configuration. */
export const prometheusExamples: string = join(root, 'infra/examples/prometheus');

const prometheus = {
  suite: 'bookworm',
  name: 'prometheus',
  version: '2.42.0+ds-5+deb12u1',
  sha256: '81d59a24fce84f7fbe97a45a4f2914b6a5881b5cd1db2a6a0e129e515e1a5f55',
};

/** Unpacks Debian's Prometheus into a temporary folder, so that the host gets no service. */
async function unpackPrometheus() {
  const [path = ''] = await fetchPackages([prometheus], join(root, '.moult/prometheus'));
  const folder = await mkdtempDisposable(join(tmpdir(), 'moult-prometheus-'));
  await execa('dpkg-deb', ['--extract', path, folder.path]);
  return folder;
}

/** Runs `promtool`, and returns its exit code and output. */
export async function runPromtool(words: readonly string[], input = '') {
  await using folder = await unpackPrometheus();
  const options = { cwd: prometheusExamples, input, all: true, reject: false } as const;
  const { exitCode, all } = await execa(join(folder.path, 'usr/bin/promtool'), words, options);
  return { exitCode, output: all };
}

const answer = z.object({
  data: z.object({ result: z.array(z.object({ metric: z.object({ node: z.string() }) })) }),
});

const targets = z.object({ data: z.object({ activeTargets: z.array(z.object({ lastError: z.string() })) }) });

/** Starts a Prometheus server on a loopback address. Disposal stops it. */
export async function startPrometheus(configuration: string, address: string) {
  const folder = await unpackPrometheus();
  const words = [
    `--config.file=${configuration}`,
    `--storage.tsdb.path=${join(folder.path, 'data')}`,
    `--web.listen-address=${address}`,
    '--log.level=warn',
  ];
  const server = execa(join(folder.path, 'usr/bin/prometheus'), words, { stdio: 'inherit', reject: false });
  return {
    /** The label `node` of each series that an expression returns. */
    listNodes: async (query: string): Promise<readonly string[]> => {
      const response = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(query)}`);
      const { result } = answer.parse(await response.json()).data;
      return result.map(({ metric }) => metric.node).toSorted();
    },
    /** The error of each target's last scrape, or an empty text. */
    listErrors: async (): Promise<readonly string[]> => {
      const response = await fetch(`http://${address}/api/v1/targets`);
      return targets.parse(await response.json()).data.activeTargets.map(({ lastError }) => lastError);
    },
    [Symbol.asyncDispose]: async (): Promise<void> => {
      server.kill();
      await server;
      await folder.remove();
    },
  };
}
