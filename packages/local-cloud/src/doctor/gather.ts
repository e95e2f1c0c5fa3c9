import { readFile } from 'node:fs/promises';
import { errorMessage } from '../error-message.js';
import { baseTag, registryImages } from '../machines/base-recipe.js';
import { readEngineFacts, ignoreAbsence, openEngine, type Engine } from '../machines/engine.js';
import { runHostCommand } from '../machines/host-command.js';
import { hasBlockCgroups } from '../machines/speed-limits.js';
import { probeEnforcement } from '../machines/traffic-self-test.js';
import { describeSource, findInstalledMoto } from '../moto/find.js';
import { serveMoto } from '../moto/process.js';
import { neededPrograms, usefulPrograms, type HostFacts } from './findings.js';
import type { MotoFacts } from './moto-finding.js';
import { tryDevices } from './try-devices.js';

/** Probes the host's capabilities and removes everything that the probes create. */
export async function gatherHostFacts(env: NodeJS.ProcessEnv): Promise<HostFacts> {
  const engine = openEngine();
  const answer = await queryEngine(engine);
  const base = await findBaseSource(engine, answer.kind);
  const [devices, enforcement, moto, programs, inotify] = await Promise.all([
    tryDevices(engine, base === 'made' ? baseTag({ suite: 'bookworm', kind: 'plain' }) : undefined),
    probeEnforcement(),
    tryMoto(env),
    findPrograms(),
    readFile('/proc/sys/fs/inotify/max_user_instances', 'utf8').catch(() => ''),
  ]);
  return {
    uid: process.geteuid?.(),
    engine: answer,
    programs,
    loopFailure: devices.loopFailure,
    deviceFilter: devices.filter,
    blockCgroups: await hasBlockCgroups(answer.kind === 'answers' ? answer.cgroup : 'v1'),
    enforcement,
    moto,
    base,
    inotifyInstances: inotify.trim() === '' ? undefined : Number(inotify),
  };
}

async function queryEngine(engine: Engine): Promise<HostFacts['engine']> {
  try {
    return { kind: 'answers', ...(await readEngineFacts(engine)) };
  } catch (error) {
    return { kind: 'silent', why: errorMessage(error) };
  }
}

async function findPrograms(): Promise<Record<string, boolean>> {
  const names = [...Object.keys(neededPrograms), ...Object.keys(usefulPrograms)];
  const found = await Promise.all(
    names.map((name) =>
      runHostCommand('sh', ['-c', 'command -v "$1"', 'sh', name]).then(
        (): [string, boolean] => [name, true],
        (): [string, boolean] => [name, false],
      ),
    ),
  );
  return Object.fromEntries(found);
}

/** Starts moto as a cloud would, because it reports its version only when running. Nothing is downloaded. */
async function tryMoto(env: NodeJS.ProcessEnv): Promise<MotoFacts> {
  const found = await findInstalledMoto(env['PATH'] ?? '');
  if (found === undefined) return { kind: 'absent' };
  const source = describeSource(found);
  try {
    await using server = await serveMoto(found, `doctor-${process.pid}`, env);
    return { kind: 'serves', source, version: server.version };
  } catch (error) {
    return { kind: 'fails', source, why: errorMessage(error) };
  }
}

async function findBaseSource(engine: Engine, kind: HostFacts['engine']['kind']): Promise<HostFacts['base']> {
  const has = async (image: string) =>
    kind === 'answers' && (await ignoreAbsence(engine.getImage(image).inspect())) !== undefined;
  if (await has(baseTag({ suite: 'bookworm', kind: 'plain' }))) return 'made';
  const bootstrapper = await runHostCommand('mmdebstrap', ['--version']).catch(() => undefined);
  if (bootstrapper !== undefined) return 'mmdebstrap';
  for (const image of registryImages('bookworm')) if (await has(image)) return 'registry-image';
  return 'absent';
}
