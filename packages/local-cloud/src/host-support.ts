import { missing, type Finding } from './doctor/finding.js';
import { readEngineFacts, openEngine } from './machines/engine.js';
import { formatCommand } from './format-command.js';

const alternatives =
  'rehearse in the workflow that "moult init --ci github" writes, or on AWS with "moult rehearse --cloud aws"';

/** Returns why this kind of host cannot run instances, even as root; undefined if nothing rules it out. It changes nothing. */
export async function findUnsupportedHost(): Promise<Finding | undefined> {
  const { platform, arch } = process;
  if (platform !== 'linux' || arch !== 'x64') {
    const system = platform === 'darwin' ? 'macOS' : platform;
    return missing(
      'system',
      `The local cloud needs Linux on x86-64, and this is ${system} on ${arch}.`,
      alternatives,
    );
  }
  // An unreachable engine is reported later, because this user may only lack the permission to query it.
  const engine = await readEngineFacts(openEngine()).catch(() => undefined);
  if (engine?.mode === 'rootless') {
    return missing(
      'engine',
      'The Docker Engine is rootless: it cannot give containers block devices or bridges.',
      `unset DOCKER_HOST and use a rootful engine; or ${alternatives}`,
    );
  }
  if (engine?.mode === 'user-namespaces') {
    return missing(
      'engine',
      'The Docker Engine maps users (userns-remap): root in a container could not create devices.',
      `remove "userns-remap" from /etc/docker/daemon.json; or ${alternatives}`,
    );
  }
  return undefined;
}

/** Throws if this host or user cannot run instances. The host is checked first, because `sudo` would not help on an unsupported one. */
export async function requireSupportedHost(): Promise<void> {
  const unsupported = await findUnsupportedHost();
  if (unsupported?.verdict === 'missing')
    throw new Error(`${unsupported.says} Instead, ${unsupported.type}.`);
  if (process.getuid?.() !== 0)
    throw new Error(`Machines need root on Linux. "${formatCommand('doctor', process.env)}" says more.`);
}
