import ts from 'typescript';
import { type Catalogue, catalogueOf } from '../catalogue/catalogue.js';
import { generatedModules } from '../catalogue/generate.js';
import type { Rule, SourceFile, Violation } from './rule.js';

/** Tests, their fixtures and benchmarks may name any service. */
const tests: readonly RegExp[] = [
  /\.(test|campaign|bench)\.ts$/,
  /\/(test-support|testing)\//,
  /^e2e\/src\/(adopted|clients-network|described|own-cluster)\//,
  /^e2e\/src\/benchmark\/(replace-root-volumes|time-commands|time-sizes)\.ts$/,
  /^e2e\/laboratory\/|^infra\/examples\/(?!releases\/)/,
  /^tools\/src\/(released|mutations)\//,
];

/** The files of generic code that may name a specific service, each with its reason. */
export const exemptFiles: Readonly<Record<string, string>> = {
  'packages/cli/src/index.ts': 'exports the documented consulService',
  'infra/cluster-stack/src/peer-ports.ts': 'the documented default of peerPorts',
  'infra/cluster-stack/src/cluster-stack.ts': 'applies that default',
  'infra/cluster-stack/src/internal.ts': 'exports that default',
  'packages/aws/src/ec2/tags.ts': 'released client images read a tag that is named after their service',
  'packages/rehearsal/src/bootstrap/system-packages.ts': "installs the tutorial's client for its test",
  'tools/src/tidy/service-names.ts': 'contains this list',
};

/** Identifiers, strings and import paths that name a service outside its package, its images and its releases. Comments may name one. */
export const serviceNames: Rule = (files) => {
  const catalogue = catalogueOf(files);
  const checked = files.filter(({ path }) => /\.(m?ts|mjs)$/.test(path) && !isExempt(path));
  return catalogue.services.flatMap(({ service }) => {
    const folders = foldersOf(service, catalogue);
    return checked
      .filter(({ path, text }) => !folders.some((one) => path.startsWith(`${one}/`)) && names(text, service))
      .flatMap((file) => mentions(file, service));
  });
};

function isExempt(path: string): boolean {
  return path in generatedModules || tests.some((pattern) => pattern.test(path)) || path in exemptFiles;
}

/** The folders that may name a service: its own, and those of services that run it. */
function foldersOf(name: string, { services, releases }: Catalogue): readonly string[] {
  return services
    .filter(({ service, runs }) => service === name || runs.includes(name))
    .flatMap(({ service, folder }) => [
      folder,
      `images/${service}`,
      ...releases.filter(({ image }) => image?.name === service).map((release) => release.folder),
    ]);
}

/** Whether a word of `text` is the name, in any case: `kvMember`, `KV_PORT`, `kvctl` and `KvQL` name `kv`; `kvetch` does not. */
function names(text: string, service: string): boolean {
  return [...text.matchAll(new RegExp(service.replaceAll('-', '[-_]?'), 'gi'))].some(
    ({ 0: found, index }) => {
      const before = text.charAt(index - 1);
      const starts = !/[a-z]/i.test(before) || (/[a-z]/.test(before) && /^[A-Z]/.test(found));
      return starts && /^(ctl|ql)?(?![a-z])/.test(text.slice(index + found.length, index + found.length + 4));
    },
  );
}

function mentions({ path, text }: SourceFile, service: string): Violation[] {
  const source = ts.createSourceFile(path, text, ts.ScriptTarget.Latest);
  const lines = new Set<number>();
  const visit = (node: ts.Node): void => {
    const isText = ts.isMemberName(node) || ts.isLiteralExpression(node) || ts.isTemplateLiteralToken(node);
    if (isText && names(node.text, service))
      lines.add(source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1);
    ts.forEachChild(node, visit);
  };
  visit(source);
  const message = `names the service ${service}; use the contract, or move this into the service's package`;
  return [...lines].map((line) => ({ path, line, message }));
}
