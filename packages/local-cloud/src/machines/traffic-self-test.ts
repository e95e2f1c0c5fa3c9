import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { errorMessage } from '../error-message.js';
import { childEnvironment } from './child-environment.js';
import { runHostCommand } from './host-command.js';
import { enforceTraffic } from './traffic.js';
import { closedTraffic, openTraffic, type TrafficPolicy } from './traffic-policy.js';

/** The result of testing whether this host drops the traffic that a policy forbids. */
export type Enforcement =
  | { readonly kind: 'enforced' }
  | { readonly kind: 'recorded-only'; readonly why: string };

/** The lifetime of the test namespaces, so that they disappear even if the self-test is killed. */
const lifetimeSeconds = 20;

/** How long without a reply counts as dropped (ms). The kernel refuses a connection within a millisecond. */
const silenceMs = 250;

/** The addresses of the isolated veth pair. They cannot conflict with anything on the host. */
const ends = { near: '10.255.255.1', far: '10.255.255.2' } as const;

/** The program that creates the test's network namespaces. It adds no requirement, because it is in util-linux, like `nsenter`. */
const isolator = 'unshare';

let result: Promise<Enforcement> | undefined;

/**
 * Tests the real instance firewall rules between two private network namespaces: an open policy must allow a connection and a closed one
 * must drop it. It runs once per process and does not change the host's network.
 */
export function probeEnforcement(): Promise<Enforcement> {
  result ??= runSelfTest();
  return result;
}

async function runSelfTest(): Promise<Enforcement> {
  const children: ChildProcess[] = [];
  try {
    const [near, far] = [await createNamespace(children), await createNamespace(children)];
    await wire(near, far);
    for (const [policy, expected] of [
      [openTraffic, 'answered'],
      [closedTraffic, 'silence'],
      [openTraffic, 'answered'],
    ] as const) {
      const seen = await probeClosedPort(near, far, policy);
      if (seen !== expected) {
        return {
          kind: 'recorded-only',
          why: `the firewall self-test expected "${expected}" but got "${seen}".`,
        };
      }
    }
    return { kind: 'enforced' };
  } catch (error) {
    return { kind: 'recorded-only', why: errorMessage(error) };
  } finally {
    for (const child of children) child.kill('SIGKILL');
  }
}

async function createNamespace(children: ChildProcess[]): Promise<number> {
  const child = spawn(isolator, ['--net', 'sh', '-c', `echo made; exec sleep ${lifetimeSeconds}`], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: childEnvironment('tool', process.env),
  });
  children.push(child);
  const failed = once(child, 'exit').then(() =>
    Promise.reject(new Error('unshare cannot make a network namespace')),
  );
  await Promise.race([once(child.stdout, 'data'), failed]);
  // From here on the child is killed deliberately, so its exit is not an error.
  failed.catch(() => undefined);
  return child.pid ?? 0;
}

async function wire(near: number, far: number): Promise<void> {
  const link = ['link', 'add', 'eth0', 'netns', String(near), 'type', 'veth'];
  await runHostCommand('ip', [...link, 'peer', 'name', 'eth0', 'netns', String(far)]);
  for (const [pid, address] of [
    [near, ends.near],
    [far, ends.far],
  ] as const) {
    const lines = `address add ${address}/30 dev eth0\nlink set eth0 up\n`;
    await runHostCommand('nsenter', ['-t', String(pid), '-n', 'ip', '-batch', '-'], { input: lines });
  }
}

/** Probes a closed port under a policy. "Connection refused" means that the packet passed, and silence that it was dropped. */
async function probeClosedPort(near: number, far: number, policy: TrafficPolicy): Promise<string> {
  await enforceTraffic({ pid: far, table: 'used' }, policy, {
    gateway: '10.255.255.254',
    endpointPort: undefined,
  });
  const script = `const socket = require('node:net').connect(22, '${ends.far}');
    const tell = (word) => { process.stdout.write(word); process.exit(0); };
    socket.on('error', (error) => tell(error.code === 'ECONNREFUSED' ? 'answered' : error.code)).on('connect', () => tell('answered'));
    setTimeout(() => tell('silence'), ${silenceMs});`;
  return runHostCommand('nsenter', ['-t', String(near), '-n', process.execPath, '-e', script], {
    timeoutMs: 10_000,
  });
}
