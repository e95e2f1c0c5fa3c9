import { type ImageDefinitionInput, recipeFolder } from '@moult/image-builder';
import { consulImage as firstEdition, debianConsul } from '../shared-1/index.js';
import { hashicorpRelease } from './hashicorp-release.js';

/** The values that differ between versions of the Consul image. */
export interface ConsulImageOptions {
  readonly version: string;
  /** Name pattern of the Debian base, for example `debian-12-amd64-*`. */
  readonly base: string;
  /** Version of Consul, for example `2.1.0`, or `2.1.0+ent` for Consul Enterprise. */
  readonly consul: string;
}

const library = '/usr/lib/moult';

/**
 * Edition 2 of the shared Consul image recipe. It adds HashiCorp's signed download, a licence for Consul Enterprise, and network access to
 * the API for clients. If HashiCorp is unreachable, the build falls back to Debian's package and reports it.
 */
export function consulImage({ version, base, consul }: ConsulImageOptions): ImageDefinitionInput {
  const first = firstEdition({ version, base, consul: [] });
  return {
    ...first,
    folders: { ...first.folders, '../shared-2': recipeFolder(import.meta.dirname) },
    files: [
      ...(first.files ?? []).flatMap((file) => {
        if (file.to === `${library}/consul-join`) return [];
        return [file.to === `${library}/service.sh` ? { ...file, to: `${library}/service-1.sh` } : file];
      }),
      { from: '../shared-2/files/lib/service.sh', to: `${library}/service.sh` },
      ...['consul-doors', 'consul-join'].map((name) => ({
        from: `../shared-2/files/lib/${name}`,
        to: `${library}/${name}`,
        mode: 0o755,
      })),
      {
        from: '../shared-2/files/units/doors.conf',
        to: '/etc/systemd/system/consul.service.d/doors.conf',
      },
    ],
    sources: [
      {
        name: 'consul',
        release: hashicorpRelease('consul', consul),
        // Debian has only the Community Edition, which cannot read all of Enterprise's data.
        variants: consul.includes('+ent') ? [] : [debianConsul],
      },
    ],
  };
}
