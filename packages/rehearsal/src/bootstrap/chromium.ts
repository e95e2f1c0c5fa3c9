import { access, constants } from 'node:fs/promises';
import { installDebianPackages } from './debian.js';
import { findOnPath } from './on-path.js';
import { canInstallDebianPackages, type Found, type Machine, type Probe } from './probe.js';

const name = 'Chromium';

/** The command names of browsers that the tests can drive, Debian's first. */
const commands = ['chromium', 'google-chrome', 'google-chrome-stable'];

/** Finds the browser for the tests of the report page. Its path is passed to them, so they do not search the PATH. */
export async function probeChromium(machine: Machine): Promise<Probe> {
  const there = await find(machine);
  if (there !== undefined) return found(there);
  const named = configuredPath(machine);
  if (named !== undefined) {
    const reason = `MOULT_CHROMIUM is ${named}, which is not an executable file.`;
    return { kind: 'missing', name, reason, next: 'unset MOULT_CHROMIUM' };
  }
  // Ubuntu's `chromium` package only installs a snap, which does not run everywhere.
  const isUbuntu = machine.distributions.includes('ubuntu');
  if (machine.offline || isUbuntu || !canInstallDebianPackages(machine)) {
    const reason = 'no browser is on the PATH, and the tests of the report page need one.';
    return { kind: 'missing', name, reason, next: advice(machine) };
  }
  return { kind: 'installable', name, what: "Debian's chromium", install: () => install(machine) };
}

async function install(machine: Machine): Promise<Found> {
  await installDebianPackages(machine, ['chromium']);
  const installed = await find(machine);
  if (installed === undefined) throw new Error('chromium was installed, and is not on the PATH');
  return found(installed);
}

/** The browser in MOULT_CHROMIUM, or else the first on the PATH. */
async function find(machine: Machine): Promise<string | undefined> {
  const named = configuredPath(machine);
  if (named === undefined) {
    const places = await Promise.all(commands.map((command) => findOnPath(machine, command)));
    return places.find((place) => place !== undefined);
  }
  const runs = await access(named, constants.X_OK).then(
    () => true,
    () => false,
  );
  return runs ? named : undefined;
}

/** The path in MOULT_CHROMIUM. An empty variable counts as unset. */
function configuredPath(machine: Machine): string | undefined {
  const named = machine.env['MOULT_CHROMIUM'];
  return named === '' ? undefined : named;
}

function advice(machine: Machine): string {
  if (machine.distributions.includes('debian') && !machine.distributions.includes('ubuntu')) {
    return 'apt-get install chromium';
  }
  return 'install Chromium or Chrome, or set MOULT_CHROMIUM to the path of one';
}

function found(path: string): Found {
  return { kind: 'found', name, detail: path, environment: { MOULT_CHROMIUM: path } };
}
