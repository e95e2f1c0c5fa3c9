import { ensureFixtureImage, type PinnedPackage } from '@moult/member-fixture';

type Pin = readonly [name: string, version: string, sha256: string];

/** PostgreSQL and etcd of Debian 12 with the libraries and the Python that they and Patroni need. */
const bookworm: readonly Pin[] = [
  ['libc6', '2.36-9+deb12u14', 'ba4f88f73dbc3ae9055f3c20f4523bfdbaf1ad13ff95e258924f77d20b4fbedf'],
  ['libc-bin', '2.36-9+deb12u14', 'e667401af91fad95f15b3ebd25d1abd8373fd18b00dc32219678413170544e84'],
  ['dash', '0.5.12-2', '33ea40061da2f1a861ec46212b2b6a34f0776a049b1a3f0abce2fb8cb994258f'],
  ['tzdata', '2026b-0+deb12u1', '0edb49f4dffe0d5608069f7e4ba4d69544d3b9e86fc314dd8b75e9958d8e5e98'],
  ['postgresql-15', '15.18-0+deb12u1', '6974c43ddec4f383d099e7d642cd59d0af83c2c90c0fb153a4179aa1bb4d73c1'],
  [
    'postgresql-client-15',
    '15.18-0+deb12u1',
    'fc98076d378231baac95d6eae09a3e01730cd706f4d00bbcda6ba580d38355a1',
  ],
  ['libpq5', '15.18-0+deb12u1', 'baef57c288d7d8c09c84cd461da35d28f981aa71c60448c1d95b52110cc9faf9'],
  ['libicu72', '72.1-3+deb12u1', 'f7f6f99c6d7b025914df2447fc93e11d22c44c0c8bdd8b6f36691c9e7ddcef88'],
  ['libxml2', '2.9.14+dfsg-1.3~deb12u6', '4460e39dda10a815881374217cde08474747cfa018358cd8612c14b390eff53b'],
  ['libxslt1.1', '1.1.35-1+deb12u4', '5bf795dc6374f744906d39a786024d98b2cb6b885c7776f5dc64eb4092b550a6'],
  ['libssl3', '3.0.20-1~deb12u2', '89be24b41bff568ee6e7caf5680a3d808e80315ed92e407056ce0fa7a5bda025'],
  [
    'libgssapi-krb5-2',
    '1.20.1-2+deb12u5',
    'd8b87aea91b956b416c01a28c44ff6228315ae3b73de40acddac3dc5043607d2',
  ],
  ['libkrb5-3', '1.20.1-2+deb12u5', 'c90801be09701af221b54dd502a59cb378b7284ff31e480738baca317d2f7653'],
  ['libk5crypto3', '1.20.1-2+deb12u5', '7b6e47d15c5c9cdcd456137533d8308aeba608a54cec73b28bd59bfc4b54cf06'],
  ['libkrb5support0', '1.20.1-2+deb12u5', '8b9c05f2d8d461a10d657b118f572af5bf8fd6c8f93dcef81e852c5ab0f428ab'],
  ['libcom-err2', '1.47.0-2+b2', 'a2bac7015e78fbc0c504df3e441f3a22292f1d2d77f9ccda760057f3690e22f2'],
  ['libkeyutils1', '1.6.3-2', 'cfac89e6a7a54ff3c6a4f843310e25efeddaa771baeae470bd98bd588c373563'],
  ['libldap-2.5-0', '2.5.13+dfsg-5', '4b6c30f6554149c594628d945edc6003f0eea8d0cc1341638c0e71375db147ed'],
  ['libsasl2-2', '2.1.28+dfsg-10', '11ee190ad39f8d7af441d2c8347388b9449434c73acc67b4b372445ac4152efa'],
  ['libgnutls30', '3.7.9-2+deb12u7', '30abec8c824feb1d2d7e9000a34083cccd19d139625e1b21547e3ac53b922f8e'],
  ['libp11-kit0', '0.24.1-2', '251330faddbf013f060fcdb41f4b0c037c8a6e89ba7c09b04bfcc4e3f0807b22'],
  ['libffi8', '3.4.4-1', '6d9f6c25c30efccce6d4bceaa48ea86c329a3432abb360a141f76ac223a4c34a'],
  ['libidn2-0', '2.3.3-1+b1', 'd50716d5824083d667427817d506b45d3f59dc77e1ca52de000f3f62d4918afa'],
  ['libunistring2', '1.0-2', 'd466bbfe011d764d793c1d9d777cad9c7cf65b938e11598f27408171ad95a951'],
  ['libtasn1-6', '4.19.0-2+deb12u1', '2c27c613b69be248d09432839ea3d3382f6ee27fabaa65987aa2d884cd00afda'],
  ['libnettle8', '3.8.1-2', '45922e6e289ffd92f0f92d2bb9159e84236ff202d552a461bf10e5335b3f0261'],
  ['libhogweed6', '3.8.1-2', 'ed8185c28b2cb519744a5a462dcd720d3b332c9b88a1d0002eac06dc8550cb94'],
  ['libgmp10', '2:6.2.1+dfsg1-1.1', '187aedef2ed763f425c1e523753b9719677633c7eede660401739e9c893482bd'],
  ['libpam0g', '1.5.2-6+deb12u2', 'a06f889caf9e97ccf04dedec0905573916bc6ec3366ade2c6ef8900047fd5cc1'],
  ['libaudit1', '1:3.0.9-1', '30954df4b5a7c505661ba8ae5e6ea94f5805e408899fb400783bb166eb5ff306'],
  ['libcap-ng0', '0.8.3-1+b3', 'b4b54769c77e4a71c8b33aee4d600ba28a9994a1c6f60d55d4ebe7fc44882e07'],
  ['libselinux1', '3.4-1+b6', '2b07f5287b9105f40158b56e4d70cc1652dac56a408f3507b4ab3d061eed425f'],
  ['libpcre2-8-0', '10.42-1', '030db54f4d76cdfe2bf0e8eb5f9efea0233ab3c7aa942d672c7b63b52dbaf935'],
  ['libsystemd0', '252.39-1~deb12u2', '013c07514a9e4933b2d5c098018695a6aa42d085dbc483ce2c094a954c8a1b0a'],
  ['libgcrypt20', '1.10.1-3+deb12u1', 'e7a56552139c693904a6f9712234c05fe918353273a7cbdb5e62f423ad71bb97'],
  ['libgpg-error0', '1.46-1', '89944ee11d7370ce6ef46fc52f094c4a6512eff8943ec4c6ebefeae6360ceada'],
  ['libcap2', '1:2.66-4+deb12u3+b1', '8d684c673e7483802a5c447834b0df6fce006eb3a7109e1be412f5ad425bb24f'],
  ['liblz4-1', '1.9.4-1', '64cde86cef1deaf828bd60297839b59710b5cd8dc50efd4f12643caaee9389d3'],
  ['libzstd1', '1.5.4+dfsg2-5', '6315b5ac38b724a710fb96bf1042019398cb656718b1522279a5185ed39318fa'],
  ['liblzma5', '5.4.1-1+deb12u1', 'f96d8876b53ec89d76a992bc199679b818cf518225a768954d9451fb556a4eb7'],
  ['libuuid1', '2.38.1-5+deb12u3', '5fff398321da62d28a842bcbabd193d72ae21724962c029dc32b1dc6b2deaeaf'],
  ['zlib1g', '1:1.2.13.dfsg-1', 'd7dd1d1411fedf27f5e27650a6eff20ef294077b568f4c8c5e51466dc7c08ce4'],
  ['libstdc++6', '12.2.0-14+deb12u1', '5cd3171216d4ab0fc911cfe9c35509bf2dd8f47761c43b7f6a4296701551a24d'],
  ['libgcc-s1', '12.2.0-14+deb12u1', '3016e62cb4b7cd8038822870601f5ed131befe942774d0f745622cc77d8a88f7'],
  ['libreadline8', '8.2-1.3', 'e02ebbd3701cf468dbf98d6d917fbe0325e881f07fe8b316150c8d2a64486e66'],
  ['libtinfo6', '6.4-4', '072d908f38f51090ca28ca5afa3b46b2957dc61fe35094c0b851426859a49a51'],
  ['libexpat1', '2.5.0-1+deb12u2', '2255e62fc22a86d2c544b8a3f516da9aee19383ad5742722ab4ce7f66a30dbc8'],
  ['libbz2-1.0', '1.0.8-5+b1', '54149da3f44b22d523b26b692033b84503d822cc5122fed606ea69cc83ca5aeb'],
  [
    'python3.11-minimal',
    '3.11.2-6+deb12u8',
    '4aba533f7cc5e7b93b7ff24482840e96813f5bcde9cce028395b65a0d799ccee',
  ],
  [
    'libpython3.11-minimal',
    '3.11.2-6+deb12u8',
    'f3beaa03994ffedacf73c43a0843d53b062d347115d8af65bee2034552a4e6f9',
  ],
  [
    'libpython3.11-stdlib',
    '3.11.2-6+deb12u8',
    '890b3540dad8a1ccc0deeca025db735bcc82629a76adacbe3b50fcc06ed528ca',
  ],
  ['python3-psycopg2', '2.9.5-1+b1', 'e4f59385b82c63dc54cce79a53e5f0fbeb6d5b343698a43e135b95cd2823e564'],
  ['python3-yaml', '6.0-3+b2', '8d0db0b3099298fe039b94e4c52a6987798a90d23b80de3ac13c3cb75cf622a2'],
  ['libyaml-0-2', '0.2.5-1', '207b539919a47c85bcf738677f0ccf5bbac9844f2d3f158696f518be4c4ba6c4'],
  ['python3-dateutil', '2.8.2-2', '59d696282ffeaf54395452e012715410dc414c6baaa54d4cdae56ac7c217eb31'],
  ['python3-six', '1.16.0-4', 'fd189e9cecbcf17a1fc20aec30055c8afa9c1eec00cd6e7ab385087a2ab3b0d3'],
  [
    'python3-urllib3',
    '1.26.12-1+deb12u4',
    '9dd6fef10317e437f2195cb5ea8b38d8e39e02106c5fda7b16d58b4bb9a85886',
  ],
  ['python3-click', '8.1.3-2', 'c3af7e231d711f7fdb9a2fac4954061fe423ea517279bc30bf95a0920738279b'],
  ['python3-prettytable', '3.6.0-1', '438c8447425934efdbc6afc54d23e89292ab5b64a576570fbb862e814b5e4c2a'],
  ['python3-wcwidth', '0.2.5+dfsg1-1.1', '1c34489112645ca7970a7392902711c155bd9a5b2a5e2019c40c256f03d43c94'],
  ['python3-psutil', '5.9.4-1+b1', '177484bcdfb3c0644449c32c6f0b62244e51d5860d801dd7f35bc0848a0dd9dc'],
  ['python3-etcd', '0.4.5-4', '2edb74a68a58c6e01a97281badd5faa2236768c5f325ebe82f85ff721176e9fb'],
  ['python3-dnspython', '2.3.0-1', '4fde262ff0407f45fc1444210499f7b50c4aeca30af0354678294f2307e3a96b'],
  ['etcd-server', '3.4.23-4+b4', '3a9445d4560ad6de1c375756b2a17d97713df44cbd20a658c871fe108af7ef5d'],
];

/**
 * Patroni comes from Debian 13, which works on Debian 12 because it is pure Python. Debian 12's own version can reacquire the leader lock
 * after a partition and cause split brain.
 */
const trixie: readonly Pin[] = [
  ['patroni', '4.0.7-3~deb13u1', 'b8a6d276d3adb0c9b8a6d6198575c6081134bd2038b4780d08a6c34375972931'],
  ['python3-ydiff', '1.4.2-1', 'a190592dd43cc4e3a751133d407ae27d9275f896fe7a0c263461e87aabc8148e'],
];

function pinned(suite: string, pins: readonly Pin[]): readonly PinnedPackage[] {
  return pins.map(([name, version, sha256]) => ({ suite, name, version, sha256 }));
}

/** The tag of an image with PostgreSQL 15, Patroni 4 and etcd 3.4. Its entry point is Python, which runs `node.py`. */
export function postgresImage(): Promise<string> {
  const packages = [...pinned('bookworm', bookworm), ...pinned('trixie', trixie)];
  return ensureFixtureImage({ name: 'postgres-fixture', packages, program: '/usr/bin/python3.11' });
}
