import { mkdir, mkdtemp, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { imageStore } from '@moult/laboratory';

const kept = dirname(imageStore);
const images = join(kept, '../images');

/**
 * A separate store for images with pgBackRest. A release selects the newest image with its name, so they would otherwise displace the usual
 * test images.
 */
export const ownImageStore: string = join(kept, 'images-with-pgbackrest');

/** The PostgreSQL version (a key of `debianPostgres`) of each image version. */
const versions = { v2: '15.20', v3: '17.12' };

const install = `set -eu
export DEBIAN_FRONTEND=noninteractive
apt-get -q update
apt-get -q install -y --no-install-recommends pgbackrest
rm -f /etc/ssl/private/ssl-cert-snakeoil.key
`;

/** Adds a TLS proxy, because pgBackRest requires TLS for S3 and the local cloud has none. */
const localCloud = `apt-get -q install -y --no-install-recommends socat
ln -sf /var/lib/moult/data/postgres/pgbackrest.conf /etc/pgbackrest.conf
cat >/usr/local/bin/s3-tls <<'PROGRAM'
#!/bin/sh
cd "$RUNTIME_DIRECTORY"
openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=s3 -keyout key.pem -out cert.pem
until to=$(sed -n 's,^AWS_ENDPOINT_URL=http://,,p' /etc/environment) && [ -n "$to" ]; do sleep 1; done
exec socat OPENSSL-LISTEN:443,bind=127.0.0.1,key=key.pem,cert=cert.pem,verify=0,fork,reuseaddr "TCP:\${to%/}"
PROGRAM
chmod 755 /usr/local/bin/s3-tls
cat >/etc/systemd/system/s3-tls.service <<'UNIT'
[Service]
RuntimeDirectory=s3-tls
ExecStart=/usr/local/bin/s3-tls
Restart=always
RestartSec=1
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable s3-tls.service
`;

/** Writes definitions of the PostgreSQL images v2 and v3 with pgBackRest added by a user's script. The caller removes the folder. */
export async function imagesWithPgBackRest(): Promise<{
  readonly folder: string;
  readonly definitions: readonly string[];
}> {
  const folder = await mkdtemp(join(kept, 'own-images-'));
  for (const name of ['etcd', 'guest']) await symlink(join(images, name), join(folder, name));
  await mkdir(join(folder, 'postgres'));
  await symlink(join(images, 'postgres/recipe'), join(folder, 'postgres/recipe'));
  const made = Object.entries(versions).map(async ([version, postgres]) => {
    const own = join(folder, 'postgres', version);
    await mkdir(own);
    await writeFile(join(own, 'install-pgbackrest.sh'), `${install}${localCloud}`);
    await writeFile(
      join(own, 'image.ts'),
      `import { debianPostgres, postgresImage } from '@moult/postgres-images/shared-1';

const postgres = postgresImage({ version: '${version}', base: 'debian-13-amd64-*', sources: debianPostgres['${postgres}'] });

export const image = {
  ...postgres,
  provision: [...(postgres.provision ?? []), { script: 'install-pgbackrest.sh', deadlineSeconds: 600 }],
};
`,
    );
    return own;
  });
  return { folder, definitions: await Promise.all(made) };
}
