import type { CondaBuild, FileSignature, Source, SourceVariant } from '@moult/image-builder/internal';

function conda(id: string, sha256: string): CondaBuild {
  const [name = '', version = '', build = ''] = id.split('=');
  return { package: name, version, build, sha256 };
}

/** Debian 12's libstdc++ is too old for conda-forge's builds. */
const libstdcxx = conda(
  'libstdcxx=16.2.0=h934c35e_7',
  'fa7018298629fc429971fffd6ecba3d27a7b02e4e890d6a93ea01ffebe8cb745',
);

/** conda-forge's builds by release series, with the libraries that Debian 12 lacks. */
const fallbacks: Readonly<Record<string, SourceVariant>> = {
  '7.0': {
    kind: 'conda',
    ...conda('mongodb=7.0.34=he2e579a_0', 'e2523cbf427a07a7a5293eba335c6ee44c506690d69591bec095ab679e97535d'),
    dependencies: [
      libstdcxx,
      conda('icu=75.1=he02047a_0', '71e750d509f5fa3421087ba88ef9a7b9be11c53174af3aa4d06aff4c18b38e8e'),
      conda('libboost=1.88.0=hed09d94_6', '40b334d77229fcceb51d911a153d7ab9ff4f6a6f90e938387bf29129ab956c58'),
      conda('snappy=1.2.2=h34e00bb_2', '8635d10c7f127808b09c0c8e77b21a255829e0934e49326548c949f7e0551f09'),
      conda('yaml-cpp=0.8.0=h54a6638_1', '425808ebd2a20bfc460995293995e1fa0510e93c300535e2ec3622bd3d84288c'),
      conda('pcre2=10.47=h8b3dc9c_1', '9ebb10a4eb3be51ae67d85c679f5a7a50cb040ed25c783e6331a225ea09991d4'),
    ],
  },
  '8.0': {
    kind: 'conda',
    ...conda('mongodb=8.0.23=h8ca7601_0', '029796af887b7f1e696bc64c19990b2a8a489962c7d22ce1ffc9e652f1df5a37'),
    dependencies: [libstdcxx],
  },
};

/**
 * MongoDB's signing keys by major version; 8.2 and 8.3 use the key of 8.0.
 * Source: https://github.com/docker-library/mongo/blob/master/versions.json
 */
const keys: Readonly<Record<string, Omit<FileSignature, 'url'>>> = {
  '7': {
    keyUrl: 'https://pgp.mongodb.com/server-7.0.asc',
    fingerprint: 'E58830201F7DD82CD808AA84160D26BB1785BA38',
  },
  '8': {
    keyUrl: 'https://pgp.mongodb.com/server-8.0.asc',
    fingerprint: '4B0752C1BCA238C0B4EE14DC41DE058A4E7DCA05',
  },
  '9': {
    keyUrl: 'https://pgp.mongodb.com/server-9.asc',
    fingerprint: 'B3B42B6C39E5CDDEC0A27E3CF366D55B602E502D',
    otherFingerprints: ['CC524D92D4374A7FDD702AC3849AF88AAC5C6694'],
  },
};

/** The Debian release for which MongoDB builds a version. */
export function debianRelease(version: string): number {
  return version.startsWith('9.') ? 13 : 12;
}

/** The publisher's signed archive, with conda-forge's build of the same release series as the fallback. */
export function mongodbSource(version: string): Source {
  const url = `https://fastdl.mongodb.org/linux/mongodb-linux-x86_64-debian${String(debianRelease(version))}-${version}.tgz`;
  const [major = '', minor = ''] = version.split('.');
  const key = keys[major];
  if (key === undefined) throw new Error(`MongoDB ${version} is not supported.`);
  const fileSignature = { url: `${url}.sig`, ...key };
  const fallback = fallbacks[`${major}.${minor}`];
  return {
    name: 'mongodb',
    release: { version, url, checksums: `${url}.sha256`, fileSignature },
    variants: fallback === undefined ? [] : [fallback],
  };
}
