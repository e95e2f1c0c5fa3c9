import { dirname } from 'node:path';
import ts from 'typescript';
import type { Rule, SourceFile, Violation } from './rule.js';

interface Literal {
  readonly path: string;
  readonly line: number;
  readonly text: string;
}

/**
 * A test counts as quoting one of Moult's messages if it repeats this many consecutive words. Shorter sequences, such as "there is no",
 * also occur by chance.
 */
const phraseWords = 4;

/** A shorter string in a test also counts as quoting a message if it has at least this many words and the message contains all of it. */
const fewestWords = 3;

/**
 * A unit test counts as asserting one of Moult's messages if it quotes this many consecutive words. Different messages often share shorter
 * sequences.
 */
const pinWords = 7;

const unitTest = /(?<!\.int)\.test\.ts$/;
const machineTest = /\.(int\.test|campaign)\.ts$/;
const notProduct = /\.(test|campaign)\.ts$|\/(testing|test-support|simulator|conformance)\//;

/** The programs that operators run. The local cloud is left out, because its messages imitate those of AWS. */
const product =
  /^(packages\/(cli|operator|image-builder|rolling-upgrade|aws|[a-z]+-probe)|e2e)\/src\/.*\.ts$/;

/** The step names of an image build, which tests may quote because they are identifiers in the JSON output. */
const stepNames = new Set(['delete security group', 'delete key pair', 'look for an unchanged image']);

/** Matches commands, SQL statements and certificate subjects, which consist of plain words but are not messages. */
const notProse = /^([a-z]+ctl|npx|moult|create extension) /;

/** Matches the tests of the developer tools. They are not checked for quoted messages, because they do not run Moult's commands. */
const toolTest = /^tools\/src\/(bootstrap|generators|workspace)\//;

/**
 * The comment prefix that exempts the next line from this rule, for text that only happens to match one of Moult's messages. The rest of
 * the comment says whose text it is.
 */
const exemption = '// not-a-message: ';

/**
 * Finds machine tests and campaigns that quote a product message, because they run too rarely to notice a rewording. Also finds sentences
 * that several unit test files quote, so that a rewording changes only one test.
 */
export const quotedMessages: Rule = (files) => {
  const messages = productLiterals(files);
  const sources = sourcesByPhrase(messages);
  const tests = files.filter(({ path }) => !toolTest.test(path));
  return [
    ...tests.filter(({ path }) => machineTest.test(path)).flatMap((file) => violationsIn(file, sources)),
    ...repeatedPins(
      messages,
      tests.filter(({ path }) => unitTest.test(path)),
    ),
  ];
};

function productLiterals(files: readonly SourceFile[]): readonly Literal[] {
  return files.filter(({ path }) => product.test(path) && !notProduct.test(path)).flatMap(literalsOf);
}

function repeatedPins(messages: readonly Literal[], tests: readonly SourceFile[]): Violation[] {
  const sentences = new Map<string, Literal[]>();
  for (const run of messages.flatMap(pinsIn))
    sentences.set(run.text, [...(sentences.get(run.text) ?? []), run]);
  const pins = tests
    .flatMap(quotationsIn)
    .flatMap(pinsIn)
    .flatMap((pin) => {
      const printable = sentences.get(pin.text)?.filter(({ path }) => canPrint(pin.path, path)) ?? [];
      // If several source files contain the message, attribute it to the one in the test's folder, so that each of them may have its own
      // test.
      const source = printable.find(({ path }) => dirname(path) === dirname(pin.path)) ?? printable[0];
      return source === undefined ? [] : [{ ...pin, source: `${source.path}:${String(source.line)}` }];
    });
  return pins.flatMap((pin) => {
    const { path, line, text, source } = pin;
    const same = pins.filter((one) => one.source === source);
    const other = same.find((one) => one.path !== path);
    if (other === undefined || same.find((one) => one.path === path) !== pin) return [];
    const advice = 'keep one pin beside the source, and assert a reason code or data elsewhere';
    return [{ path, line, message: `"${text}" of ${source} is also pinned in ${other.path}: ${advice}` }];
  });
}

function pinsIn(literal: Literal): readonly Literal[] {
  return wordRuns(literal.text).flatMap((run) =>
    windows(run, pinWords).map((text) => ({ ...literal, text })),
  );
}

function quotationsIn(file: SourceFile): readonly Literal[] {
  const lines = file.text.split('\n');
  return literalsOf(file).filter(
    ({ text, line }) => !stepNames.has(text) && lines[line - 2]?.includes(exemption) !== true,
  );
}

function sourcesByPhrase(messages: readonly Literal[]): ReadonlyMap<string, ReadonlySet<string>> {
  const sources = new Map<string, Set<string>>();
  for (const { path, text } of messages) {
    const runs = wordRuns(text);
    for (const phrase of runs.flatMap((run) => [...windows(run, fewestWords), ...windows(run, phraseWords)]))
      sources.set(phrase, (sources.get(phrase) ?? new Set<string>()).add(path));
  }
  return sources;
}

function violationsIn(file: SourceFile, sources: ReadonlyMap<string, ReadonlySet<string>>): Violation[] {
  return quotationsIn(file).flatMap(({ text, line }) => {
    for (const phrase of phrasesOf(text)) {
      const source = [...(sources.get(phrase) ?? [])].find((path) => canPrint(file.path, path));
      if (source === undefined) continue;
      const advice = 'assert a reason code or data, or use `phrases` of the laboratory';
      return [{ path: file.path, line, message: `"${phrase}" is a message of ${source}: ${advice}` }];
    }
    return [];
  });
}

/** Whether a test can see a source file's messages. A library's tests see only that library's; a probe's also see those of member-probe. */
function canPrint(test: string, source: string): boolean {
  const [folder, name = ''] = test.split('/');
  if (folder !== 'packages' || name === 'cli') return true;
  const isShared = name.endsWith('-probe') && source.startsWith('packages/member-probe/');
  return isShared || source.startsWith(`packages/${name}/`);
}

function phrasesOf(text: string): readonly string[] {
  return wordRuns(text).flatMap((run) => windows(run, run.length < phraseWords ? fewestWords : phraseWords));
}

/** Splits text into sequences of plain words. Flags, paths, numbers and punctuation other than a comma end a sequence. */
function wordRuns(text: string): readonly (readonly string[])[] {
  const runs = text.match(/(?<![\w\\-])[A-Za-z][a-z']*(?:,? [A-Za-z][a-z']*(?![\w-]))+/g) ?? [];
  return runs.filter((run) => !notProse.test(run)).map((run) => run.split(/,? /));
}

function windows(words: readonly string[], size: number): readonly string[] {
  return words.slice(size - 1).map((_, at) => words.slice(at, at + size).join(' '));
}

/** Strings, parts of templates and regular expressions, without the names of tests. */
export function literalsOf({ path, text }: SourceFile): readonly Literal[] {
  const source = ts.createSourceFile(path, text, ts.ScriptTarget.Latest);
  const found: Literal[] = [];
  const isTest = machineTest.test(path) || unitTest.test(path);
  const visit = (node: ts.Node): void => {
    if (
      ts.isStringLiteralLike(node) ||
      ts.isTemplateLiteralToken(node) ||
      ts.isRegularExpressionLiteral(node)
    )
      found.push({
        path,
        text: node.text,
        line: source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1,
      });
    const own = isTest ? ownWords(node, source) : undefined;
    ts.forEachChild(node, (child) => {
      if (child !== own) visit(child);
    });
  };
  visit(source);
  return found;
}

/** The child of a syntax node that holds a test's own text: the test name, an error that it throws, or a description of what it waits for. */
function ownWords(node: ts.Node, source: ts.SourceFile): ts.Node | undefined {
  if (ts.isPropertyAssignment(node))
    return node.name.getText(source) === 'what' ? node.initializer : undefined;
  if (!ts.isCallExpression(node) && !ts.isNewExpression(node)) return undefined;
  const callee = node.expression.getText(source);
  // Do not exempt the table of a unit test's `test.each`, because it often lists the expected messages.
  if (unitTest.test(source.fileName) && /\.(each|for)$/.test(callee)) return undefined;
  const isOwn = /^(test|it|describe|eventually|Error)\b/.test(callee);
  return isOwn ? node.arguments?.[0] : undefined;
}
