import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The absolute paths that this process has read or listed. Node.js and the tests share one `node:fs`, so importing this module observes both. */
export const readPaths: Set<string> = new Set();

/** The programs that this process has started. */
export const startedPrograms: Set<string> = new Set();

/** The paths that this process has only tested for, or whose attributes it has read. */
export const probedPaths: Set<string> = new Set();

observePaths(['readFile', 'open', 'createReadStream', 'copyFile', 'cp', 'readdir', 'opendir'], readPaths);
observePaths(['access', 'exists', 'stat', 'lstat'], probedPaths);
for (const name of ['spawnSync', 'execSync', 'execFileSync']) observeCalls(childProcess, name, recordProgram);
// Every asynchronous function of `node:child_process` ends in this method.
observeCalls(childProcess.ChildProcess.prototype, 'spawn', (options) =>
  startedPrograms.add((options as { file: string }).file),
);
syncBuiltinESMExports();

function recordProgram(program: unknown, args: unknown): void {
  // `moultBuild` runs this once per process, in whichever test comes first. The result is only a label, and git may be missing.
  const isBuildLabel = program === 'git' && Array.isArray(args) && args[0] === 'describe';
  if (!isBuildLabel) startedPrograms.add(String(program));
}

function observePaths(names: readonly string[], paths: Set<string>): void {
  const record = (path: unknown): void => {
    if (path instanceof URL) paths.add(fileURLToPath(path));
    else if (typeof path === 'string' || Buffer.isBuffer(path)) paths.add(resolve(String(path)));
  };
  for (const name of names) {
    observeCalls(fs, name, record);
    observeCalls(fs, `${name}Sync`, record);
    observeCalls(fs.promises, name, record);
  }
}

/** Passes the arguments of every call of a method to `record`. */
function observeCalls(owner: object, name: string, record: (...args: unknown[]) => void): void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') return;
  const observed = new Proxy(original, {
    apply(target, self, args: unknown[]): unknown {
      record(...args);
      return Reflect.apply(target, self, args);
    },
  });
  Reflect.set(owner, name, observed);
}
