import { checkPackage, createPackageFromTarballData, type Problem } from '@arethetypeswrong/core';
import { problemKindInfo } from '@arethetypeswrong/core/problems';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';

/** The unsupported module resolution modes. All of Moult's packages are ES modules with `exports`. */
const unpromised: readonly string[] = ['node10', 'node16-cjs'];

/** The problems of a packed package, one sentence each: first of its manifest and files, then of its types. */
export async function findPackageFaults(tarball: Uint8Array<ArrayBuffer>): Promise<string[]> {
  const { messages, pkg } = await publint({
    pack: { tarball: tarball.slice().buffer },
    strict: true,
  });
  const excludeEntrypoints = sourceOnly(pkg.exports);
  const checked = await checkPackage(createPackageFromTarballData(tarball), { excludeEntrypoints });
  const typing =
    checked.types === false ? ['it has no types'] : checked.problems.filter(matters).map(inWords);
  return [...messages.map((one) => formatMessage(one, pkg, { color: false }) ?? one.code), ...typing];
}

/** The subpaths that resolve only in this repository, such as test support. */
function sourceOnly(exports: unknown): string[] {
  return Object.entries(exports ?? {})
    .filter(([, target]) => Object.keys(Object(target) as object).join() === '@moult/source')
    .map(([subpath]) => subpath);
}

function matters(problem: Problem): boolean {
  return !('resolutionKind' in problem && unpromised.includes(problem.resolutionKind));
}

function inWords(problem: Problem): string {
  const { shortDescription, docsUrl } = problemKindInfo[problem.kind];
  return `${placeOf(problem)}: ${shortDescription}, ${docsUrl}`;
}

function placeOf(problem: Problem): string {
  if ('entrypoint' in problem) return `${problem.entrypoint} (${problem.resolutionKind})`;
  return 'typesFileName' in problem ? problem.typesFileName : problem.fileName;
}
