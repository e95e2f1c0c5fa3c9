import type { DataInvariant } from '../mutation.js';

const catalogue = 'packages/image-builder/src/catalogue';
const prune = `${catalogue}/prune.ts`;
const pruneTest = `${catalogue}/prune.test.ts`;
const project = 'packages/operator/src/commands/prune-images';
const judge = `${project}/judge-images.ts`;
const standings = `${project}/read-standings.ts`;
const records = `${project}/bucket-needs.ts`;
const projectTest = `${project}/prune-images.test.ts`;

/** The invariant that limits which images `image prune` removes. */
export const prunedImageInvariants: readonly DataInvariant[] = [
  {
    id: 'needed-images',
    rules: [
      {
        rule: 'a needed image keeps its copies',
        file: judge,
        find: '|| copyOf === id',
        put: '',
        test: [projectTest, 'as a copy in the destination'],
      },
      {
        rule: 'an image that is newer than the pins is kept',
        file: judge,
        find: 'countsFrom(one) > countsFrom(image)',
        put: 'true',
        test: [projectTest, 'newer than the pin of an outdated checkout'],
      },
      {
        rule: 'an image of another project’s cluster is kept',
        file: judge,
        find: 'return `this project does not define ${name}`;',
        put: 'return null;',
        test: [projectTest, 'also built for a cluster of another project'],
      },
      {
        rule: 'another project’s cluster of the same name keeps the images',
        file: judge,
        find: 'foreign !== undefined',
        put: 'false',
        test: [projectTest, 'another project has a cluster of the same name'],
      },
      {
        rule: 'a release’s image belongs to no cluster',
        file: judge,
        find: 'isDefinedVersion(image.version) &&',
        put: '',
        test: [projectTest, 'unless a release owns them'],
      },
      {
        rule: 'all versions of other templates count',
        file: `${catalogue}/images-in-use.ts`,
        find: 'latestOnly.has(id)',
        put: 'true',
        test: [projectTest, 'a template that is not in the stack'],
      },
      {
        rule: 'all versions count without a record of the deployment',
        file: records,
        find: 'deployment === null ? null :',
        put: '',
        test: [projectTest, 'no record says where a rollback leads'],
      },
      {
        rule: 'the previous deployment keeps its image',
        file: records,
        find: 'deployment?.previous',
        put: 'undefined',
        test: [projectTest, 'except the current one, that of a rollback'],
      },
      {
        rule: 'a defined cluster’s image is kept outside its project',
        file: prune,
        find: 'standing === undefined && builtFor !== undefined',
        put: 'false',
        test: [pruneTest, 'outside its project'],
      },
      {
        rule: 'a shared image is kept',
        file: `${catalogue}/sharing.ts`,
        find: 'LaunchPermissions.length > 0',
        put: 'false',
        test: [pruneTest, 'only if EC2 reports that it is not shared'],
      },
    ],
    callSites: [
      {
        rule: 'prune keeps what the project needs',
        file: prune,
        find: "if (standing?.kind === 'needed') return standing.because;",
        put: '',
        test: [projectTest, 'except the current one, that of a rollback'],
      },
      {
        rule: 'prune asks whether an image is shared',
        file: prune,
        find: '{ ...facts, sharing }',
        put: 'facts',
        test: [pruneTest, 'only if EC2 reports that it is not shared'],
      },
      {
        rule: 'the pins count as needs',
        file: standings,
        find: '...(await listPins(sites)),',
        put: '',
        test: [projectTest, 'but the pin stays'],
      },
      {
        rule: 'the images of data volumes count as needs',
        file: standings,
        find: '...(await listVolumeImages(ec2)),',
        put: '',
        test: [projectTest, 'a data volume or an adopted definition'],
      },
      {
        rule: 'the images of backups count as needs',
        file: standings,
        find: '[...deployed, ...backups]',
        put: 'deployed',
        test: [projectTest, 'whichever cluster it belongs to'],
      },
      {
        rule: 'the original of a copied backup’s image counts as a need',
        file: standings,
        find: 'needs.push(...traced.needs);',
        put: '',
        test: [projectTest, 'if the source runs a copy'],
      },
      {
        rule: 'an untraced backup keeps all images of its cluster',
        file: standings,
        find: 'doubts: traced.doubts',
        put: 'doubts: []',
        test: [projectTest, 'the image of its source cannot be traced'],
      },
    ],
  },
];
