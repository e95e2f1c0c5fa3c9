import { execa } from 'execa';
import { z } from 'zod';
import type { Change, NoChange } from './selection.js';

/** Names the projects that differ from a commit and those that depend on them, in what order ever. */
export type AffectedProjects = (root: string, base: string) => Promise<readonly string[]>;

/**
 * Compares a checkout, with what is not committed in it, with its first parent or with the commit that is named. Throws an
 * Error when git does not know that commit.
 */
export async function readChange(
  root: string,
  named?: string,
  affected: AffectedProjects = askNx,
): Promise<Change | NoChange> {
  const git = async (...args: string[]): Promise<string | null> => {
    const answer = await execa('git', args, { cwd: root, reject: false });
    return answer.failed ? null : answer.stdout;
  };
  const tree = await git('rev-parse', '--verify', '--quiet', 'HEAD^{tree}');
  if (tree === null) return { because: 'this folder is no git checkout' };
  const other = await git('rev-parse', '--verify', '--quiet', `${named ?? 'HEAD^1'}^{commit}`);
  if (other === null && named !== undefined)
    throw new Error(`git knows no commit ${named} here; git fetch --unshallow origin, then again`);
  if (other === null) return { because: 'git has no parent of this commit here' };
  // What others have landed on the named branch since is none of this change.
  const base = (await git('merge-base', other, 'HEAD')) ?? other;
  // `-z`: names as they are. What is not known to git yet counts as well.
  const differing = await git('diff', '--name-only', '--no-renames', '-z', base);
  const unknown = await git('ls-files', '--others', '--exclude-standard', '-z');
  const names = `${differing ?? ''}${unknown ?? ''}`.split('\0').filter((name) => name !== '');
  const pages = names.filter((name) => name.endsWith('.md'));
  const files = names.filter((name) => !pages.includes(name));
  const projects = files.length === 0 ? [] : (await affected(root, base)).toSorted();
  return { tree, base: named ?? `its first parent ${base.slice(0, 9)}`, files, pages, projects };
}

async function askNx(root: string, base: string): Promise<readonly string[]> {
  const question = ['show', 'projects', '--affected', `--base=${base}`, '--json'];
  const { stdout } = await execa('nx', question, { cwd: root, preferLocal: true, localDir: root });
  return z.array(z.string()).parse(JSON.parse(stdout));
}
