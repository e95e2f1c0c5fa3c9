import { expect, test } from 'vitest';
import { newPublisher } from '../testing/publisher.js';
import { isSignedBy, readPublisherKey, type PublisherKey } from './openpgp.js';

/** Created with GnuPG 2.2: a primary certification key and a signing subkey. */
const gnupg = {
  fingerprint: '47176713C7D6B166D936DF6DD34F2883BECFD9CF',
  key: `-----BEGIN PGP PUBLIC KEY BLOCK-----

mQENBGso0VABCADkLFov6aW+q9oLXUcYvhN6jtNBrQVGtFXP0+Ss8GqLTJkaUFfA
/6WMGfx5R5yP6ntMr8nLnOf5mXDPVUA4ElfDF+m/phO+XnBCXHiuKmqDAWQRaeM+
MD3zzjs5ALU4siGLQkZZgYwBVGzimyfaq1kyUi3zU2UTTKWZUJTMgLq/1Ce9aQLu
eEJFV2lwKaT6g1kdgCJv43OEIHYSqQ8r+6MbIRgr7p2shL4GNni6E0BL2oLdWqTi
9Gx4Db3JGg5A5C1untTxOKf35EG2tPL3RpLygNwFTf1KFoscEFca39ZZuhaqkkkV
vsm/2jPQGux4dKQhk8UEAqfcbbmc/LWw1Vv/ABEBAAG0E1Rocm93YXdheSBvZiBh
IHRlc3SJAU4EEwEKADgWIQRHF2cTx9axZtk2323TTyiDvs/ZzwUCayjRUAIbAQUL
CQgHAgYVCgkICwIEFgIDAQIeAQIXgAAKCRDTTyiDvs/Zz9oXB/4mD9zZtItutklZ
puP0C02bf/ljf4NF36tdcjotFkCr+shqcVW/n2idESXA4DM8IanyEQV3pg7cWQST
CpAsuU6sI1P1LvPLKrzYKKL9F06NPZABYEx1EBOQIpmY83yk31zNGN393PhS7Jit
OlQY9RfIIaC7KRkTDnTvaCsgG2PHGvvI5iEXiwGgzRkNSwCqKZnLphXF+1TqXIK6
/CN1JS2LRRtqvZuWt9hGC/VFlEffSxDuWILo4ZsF9rSR8UxshtelGi+o45Xv4Td+
PejQc0x4HL3rXL3O6WjA0BSocKIryCkjihQ4X2kv+BSlc0kzGkykzOqzdFJ+u4th
FEUtMtTPuQENBGso0VABCAC000ldMy790OvstPh2RCIruo80rTmv2VVWDvb8UrQM
OxH7Z5Op+8xkK11RA5PQcUdKb+nWbQKElhhc7vPW2APpQHhhyFkmyluTMMANEwu5
pUk+/LsYcxRxSKgc+yE3I7Vf+YhISN/Djib4Uo7a0AJxl90NOuB+yTvP3ZJAj0q6
6CvF/aUJ8FKmLPQFFS8wKO/cHs2MgWLyAWFM0qzlYL8JLTXt1bNqUhL2j+VKr/Tg
QI2qhAVXjyDx62q7e9mdpcDIgHdwuIMNphwytByTNmPcSmnjc4pvIOV+NYbjjMPW
wWc/Deuo3wzD8V8kcG/lojB+IsFj49OTofVMP7xCHOcpABEBAAGJAmwEGAEKACAW
IQRHF2cTx9axZtk2323TTyiDvs/ZzwUCayjRUAIbAgFACRDTTyiDvs/Zz8B0IAQZ
AQoAHRYhBJJQoPksMDJOFVglgnIjtQNf9J76BQJrKNFQAAoJEHIjtQNf9J76v/8I
AJ6c+1hM3Ceno9Yfdmv0zGOF7wh43rPLeX2PAmKI0frjQnfue1UJ/vPtw1sf73dM
fIEUp8yJKNgWm7XHg17xgk8tnQ3TKLd1Fi+5YV4Gth4dRb9cJduy4p+e4CZpd711
phPjoR0S72UJ7CmCfi8UJ+iYonlyC9GvGVMDE93oTllsq9Pyw+vCoTYK+nf1T9f/
qYFZEAccrww0KuDbO2bxL4icj0ULKOram8+OdJuW0Z3pRBuvMHKqXjhfu0lksatW
khroN4Q4q+zwhCuS2AKq9ghID2ily4y/O0cXvF4wCHG4Hu9ymVgzIxNBRjNkxtag
LXgsPxiVoHlpbvdHDXZy3SDyoQgAq6fvi4f4tde0g6+keRaKWYJHGuJTj7QXHonu
MnXDdV54eSC/n3Op2rhTScT9Pi8YKGqAo6AReJuzWRvpGJqswwe3D2LAiADKulRc
VAmAa8VOntGRrTkVBhCKwIpVo4uEIlnOca3uKl1r1hf6TmlJFshgQnRTMs5Rqlav
3ISjUdJoGtJ6ugH8wlijz92Q79aH82EAM67EuSJNd+0W5ypibigshexF6rA+SWzq
JpBB004sEtr60FdNExSmmFQTnGZZgJfigTccrwFmhv/imjkatoQM7eLAko3r2o8D
zRhEDhjvYxuuzlLYrSL0ZQ53s26a+00Df/3pSmpGg5AAYIcU3A==
=a9Hu
-----END PGP PUBLIC KEY BLOCK-----
`,
  document: Buffer.from('a list of checksums'),
  signature: `-----BEGIN PGP SIGNATURE-----

iQEzBAABCgAdFiEEklCg+SwwMk4VWCWCciO1A1/0nvoFAmso0VAACgkQciO1A1/0
nvr2pggApkO1zgPSnmEEykybuK6LCm+vDAtiBX8kLw4Cv2kyl1hpr5B+eC8AAAzH
ww7HsCWm6IEhQkH4ys0sjvY/sQ47IJrvo/Lc1cgiwz8Z067E1Lz2xXSKyoz49BtB
4XwAsCNDEMqC84VLJJPKZHmpv6gwGaz3qoP3SaOmdO2V8IMPIkjKuk3k6toj4zKC
4IPKG3fn0uPnqRyOmHPS/UvTH+Kc7Bh27qLfJySbZQOnhsNnJF8IISOM2a6W0VwQ
jYmoFcBu/kKFMK7l5sW/OG4pGjgUgNFti5RzV4j1E2b63SlCoxrgsCRU5X5IEBvR
tkaNNXVipDOXmAr57GulkT2iNjLXig==
=Dmhf
-----END PGP SIGNATURE-----
`,
};

function read(armoured: string): PublisherKey {
  const key = readPublisherKey(armoured);
  if (key === undefined) throw new Error('it is no key');
  return key;
}

test('a GnuPG signature by a subkey is accepted, both armoured and binary', () => {
  const key = read(gnupg.key);
  expect(key.fingerprint).toBe(gnupg.fingerprint);
  const armoured = Buffer.from(gnupg.signature);
  const binary = Buffer.from(gnupg.signature.split('\n').slice(2, -3).join(''), 'base64');
  expect(isSignedBy(key, gnupg.document, armoured)).toBe(true);
  expect(isSignedBy(key, gnupg.document, binary)).toBe(true);
  const windows = Buffer.from(gnupg.signature.replaceAll('\n', '\r\n'));
  expect(isSignedBy(read(gnupg.key.replaceAll('\n', '\r\n')), gnupg.document, windows)).toBe(true);
});

// Safety rule: only content that the publisher signed is accepted.
test('the signature is invalid for another document or another key', () => {
  const armoured = Buffer.from(gnupg.signature);
  expect(isSignedBy(read(gnupg.key), Buffer.from('another list'), armoured)).toBe(false);
  expect(isSignedBy(read(newPublisher().key), gnupg.document, armoured)).toBe(false);
});

test('a signature with any byte changed or truncated anywhere is invalid', () => {
  const publisher = newPublisher();
  const key = read(publisher.key);
  const document = Buffer.from('sums');
  const signature = publisher.sign(document);
  expect(isSignedBy(key, document, signature)).toBe(true);
  // The offsets of the signature bytes that verification ignores: a bit count that is rounded up, and two bytes that repeat the start of
  // the digest.
  const idle = new Set([11, 12, 14]);
  for (const at of signature.keys()) {
    const changed = Buffer.from(signature);
    changed[at] = (changed[at] ?? 0) ^ 1;
    if (!idle.has(at)) expect([at, isSignedBy(key, document, changed)]).toEqual([at, false]);
    expect([at, isSignedBy(key, document, signature.subarray(0, at))]).toEqual([at, false]);
  }
});

test.each([
  ['nothing', ''],
  ['a page of a proxy', '<html>Please log in</html>'],
  ['armour with nothing in it', '-----BEGIN PGP SIGNATURE-----\n\n-----END PGP SIGNATURE-----'],
  ['a list of checksums', `${'a'.repeat(64)}  tool.zip\n`],
])('%s is neither a key nor a signature', (_what, text) => {
  expect(readPublisherKey(text)).toBeUndefined();
  expect(isSignedBy(read(gnupg.key), gnupg.document, Buffer.from(text))).toBe(false);
});
