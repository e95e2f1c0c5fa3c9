import type { Source } from '@moult/image-builder/internal';
import { libraries4 } from './libraries-4.1.js';
import { libraries5 } from './libraries-5.0.js';

/** The versions that can be assembled from Maven Central: the SHA-256 of `cassandra-all`, and of the archive with its libraries. */
const assembled: Readonly<Record<string, { readonly server: string; readonly archive: string }>> = {
  '4.1.10': {
    server: '7b856ac08e6dca870fc1ff12ae0690bf77d37cf269d17e4a7b439182c56a8a1a',
    archive: '026575b68f92ab4b4d47ae1336d465ccebeb00dbd8f645951bc62775147878f3',
  },
  '5.0.8': {
    server: '82a886c64c0e11d15a2aa2884a06aded43f27b80eaacbf99ae0c13aa41d96d9e',
    archive: 'be7c82f18026348b572a5b4595d2e48e46da750cfddd69b7f18ba76efdd3561d',
  },
  '5.0.9': {
    server: '6a80e6fddde88817deec4839ae431e3a9c4eeb728560336890094c6f870fef5e',
    archive: '22ac3d902ab17eaf454f92de8ac81f58fcb9dbe693118f8dbf74455fbf72b5b8',
  },
};

/** The keys of Cassandra's release managers. Source: https://github.com/docker-library/cassandra/blob/master/5.0/Dockerfile */
const releaseKeys = {
  fingerprint: 'B7842CDAF36E6A3214FAE35D5E85B9AE0B84C041',
  otherFingerprints: [
    '7464AAD9068241C50BA6A26232F35CB2F546D93E',
    'A4C465FEA0C552561A392A61E91335D77E3E87CB',
    'F8B7FD00E05C932991A2CD6150EE103D162C5A55',
    '9E66CEC6106D578D0B1EB9BFF1000962B7F6840C',
    'C4009872C59B49561310D966D0062876AF30F054',
    '3E9C876907A560ACA00964F363E9BAD215BBF5F0',
    'CEC5C50B9C629EF0F5AB2706650B72EB14CCD622',
  ],
};

/** Apache's signed archive, with the same version from Maven Central as the fallback. `version` may end with a compatibility mode. */
export function cassandraSource(version: string): Source {
  const [release = ''] = version.split('+');
  const url = `https://archive.apache.org/dist/cassandra/${release}/apache-cassandra-${release}-bin.tar.gz`;
  const fileSignature = {
    url: `${url}.asc`,
    keyUrl: 'https://downloads.apache.org/cassandra/KEYS',
    ...releaseKeys,
  };
  const pinned = assembled[release];
  const libraries = release.startsWith('4.') ? libraries4 : libraries5;
  const server = `org.apache.cassandra:cassandra-all:${release}`;
  return {
    name: 'cassandra',
    release: { version, url, checksums: `${url}.sha256`, fileSignature },
    variants:
      pinned === undefined
        ? []
        : [
            {
              kind: 'maven',
              version,
              artifacts: { [server]: pinned.server, ...libraries },
              sha256: pinned.archive,
            },
          ],
  };
}
