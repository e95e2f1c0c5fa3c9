import type { BuildResult, ImageDefinition } from '@moult/image-builder/internal';

/** The endpoint, region and subnet for Packer's `amazon-ebs` builder. */
export interface PackerPlace {
  readonly endpoint: string;
  readonly region: string;
  readonly subnetId: string;
  /** The base image that Moult's build used. */
  readonly baseId: string;
}

/** The folder that Packer uploads: its local name and its path on the instance. */
export const uploaded = { here: 'files', there: '/tmp/files' } as const;

/** The name of a file in the uploaded folder. */
export const fileName = (index: number): string => `file-${String(index)}`;
export const sourceName = (name: string): string => `source-${name}`;

/**
 * A Packer template for the same image as Moult builds: the same base, sources, files, provisioning scripts and final cleanup. `scripts`
 * maps a script's name in the definition to its path. Pure.
 */
export function packerTemplate(
  definition: Pick<
    ImageDefinition,
    'name' | 'version' | 'instanceType' | 'user' | 'parameters' | 'provision'
  >,
  sources: BuildResult['sources'],
  { place, scripts }: { readonly place: PackerPlace; readonly scripts: (name: string) => string },
): object {
  const asRoot = 'sudo env {{ .Vars }} sh {{ .Path }}';
  return {
    builders: [
      {
        type: 'amazon-ebs',
        custom_endpoint_ec2: place.endpoint,
        region: place.region,
        skip_region_validation: true,
        source_ami: place.baseId,
        subnet_id: place.subnetId,
        instance_type: definition.instanceType,
        ssh_username: definition.user,
        ssh_interface: 'private_ip',
        ami_name: `packer-${definition.name}-${definition.version}-{{ timestamp }}`,
      },
    ],
    provisioners: [
      { type: 'file', source: uploaded.here, destination: uploaded.there.replace(/\/[^/]+$/, '') },
      { type: 'shell', script: 'place.sh', execute_command: asRoot },
      {
        type: 'shell',
        scripts: definition.provision.map(({ script }) => scripts(script)),
        environment_vars: variablesOf(definition, sources),
        execute_command: asRoot,
      },
      { type: 'shell', script: 'clean.sh', execute_command: asRoot },
    ],
  };
}

/** A script that waits for cloud-init, as Moult does, and installs the uploaded files. Pure. */
export function placingScript({ files }: Pick<ImageDefinition, 'files'>): string {
  const installs = files.map(({ to, mode, owner }, index) => {
    const [user = '', group = ''] = owner.split(':');
    return `install -D -m ${mode.toString(8)} -o ${user} -g ${group} ${uploaded.there}/${fileName(index)} '${to}'`;
  });
  return ['set -eu', 'cloud-init status --wait >/dev/null || :', ...installs, ''].join('\n');
}

function variablesOf(
  { name, version, parameters }: Pick<ImageDefinition, 'name' | 'version' | 'parameters'>,
  sources: BuildResult['sources'],
): readonly string[] {
  return [
    'DEBIAN_FRONTEND=noninteractive',
    `MOULT_IMAGE=${name}`,
    `MOULT_VERSION=${version}`,
    ...Object.entries(parameters).map(([parameter, value]) => `MOULT_PARAMETER_${parameter}=${value}`),
    ...sources.flatMap((source) => {
      const prefix = `MOULT_SOURCE_${source.name.toUpperCase().replaceAll('-', '_')}`;
      return [
        `${prefix}_FILE=${uploaded.there}/${sourceName(source.name)}`,
        `${prefix}_KIND=${source.kind}`,
        `${prefix}_VERSION=${source.version}`,
      ];
    }),
  ];
}
