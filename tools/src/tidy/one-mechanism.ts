import { matches, type Rule } from './rule.js';

/** Code that may occur only in some files. */
interface Confined {
  readonly pattern: RegExp;
  /** The files that may have it. */
  readonly except?: RegExp;
  /** The only files that are checked. Default: all of the command line and the operator. */
  readonly only?: RegExp;
  readonly instead: string;
}

const sources = /^packages\/(cli|moult|operator)\/src\/.*\.ts$/;
const tests = /\.test\.ts$|\/testing\//;

const confined: readonly Confined[] = [
  { pattern: /\brefuseDuring\w*/g, instead: 'add a cell to the table in state/admit.ts' },
  {
    pattern: /\bwithLease\b/g,
    except: /\/(account\/held-lease|state\/with-operation)\.ts$/,
    instead: 'use withOperation, which admits the command under the lease',
  },
  { pattern: /\bnew S3Lease\b/g, except: /\/state\/lease\.ts$/, instead: 'use openLease' },
  {
    pattern: /'[\w-]+(\.json|\/)'/g,
    only: /\/remove-environment\.ts$/,
    instead: 'list the record in state/records.ts',
  },
  {
    pattern: /\b(parseReasons|sayReasons)\(|`next: \$/g,
    except: /\/messages\/outcome\.ts$/,
    instead: 'pass reasons and next steps as values, with reportOutcome',
  },
  {
    pattern: /\bconst lasting\b/g,
    instead: 'declare credentials in the folder of the command, under operator/src/commands',
  },
];

/** Finds a second mechanism for something that has one place: admission, the lease, records, outcomes and the traits of commands. */
export const oneMechanism: Rule = (files) => {
  const checked = files.filter(({ path }) => sources.test(path) && !tests.test(path));
  return confined.flatMap(({ pattern, except, only = sources, instead }) =>
    checked
      .filter(({ path }) => only.test(path) && except?.test(path) !== true)
      .flatMap((file) => matches(file, pattern, (found) => `${found}: ${instead}`)),
  );
};
