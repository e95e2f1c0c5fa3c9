import { publishedPackage } from '../../eslint.config.mjs';

/** The folders of `src`, as ARCHITECTURE.md shows them. Each imports only from the rows below it. */
const rows = [
  ['commands'],
  ['locate'],
  ['backup'],
  ['provisioned', 'adopted'],
  ['rollout'],
  ['state'],
  ['definition'],
  ['account'],
  ['messages'],
];

const folderOrder = rows.flatMap((row, at) =>
  row.flatMap((folder) => {
    const forbidden = rows
      .slice(0, at + 1)
      .flat()
      .filter((other) => other !== folder);
    if (forbidden.length === 0) return [];
    const message = `${folder} imports only from the folders below it in ARCHITECTURE.md.`;
    // The number of `..` that lead to `src` depends on the file's depth, and a subfolder may have the name of a folder.
    return ['', '*/'].map((subfolder, depth) => ({
      files: [`src/${folder}/${subfolder}*.ts`],
      ignores: ['**/*.test.ts'],
      rules: {
        'no-restricted-imports': [
          'error',
          { patterns: [{ regex: `^(\\.\\./){${depth + 1}}(${forbidden.join('|')})/`, message }] },
        ],
      },
    }));
  }),
);

export default [...(await publishedPackage()), ...folderOrder];
