import { type InstanceSelection, type InstanceSurvey, tagKeys, tagOf } from '@moult/aws/internal';
import { shellWord } from '../../messages/shell-word.js';
import { createBlocker, type Finding, limitTo } from './finding.js';
import { formatAwsCommand } from '../../messages/aws-command.js';

/** Labels an instance with its `Name` tag and its id. */
export function instanceLabel({ id, tags }: Pick<InstanceSurvey, 'id' | 'tags'>): string {
  const name = tagOf(tags, 'Name') ?? '';
  return name === '' ? id : `${name} (${id})`;
}

/** Finds the blockers and warnings that EC2's data shows for the selected instances. Pure. */
export function judgeInstances(
  meant: InstanceSelection,
  found: readonly InstanceSurvey[],
): readonly Finding[] {
  return [
    ...missing(meant, found),
    ...limitTo('upgrade', architectures(found)),
    ...found.flatMap(judgeInstance),
  ];
}

function missing(meant: InstanceSelection, found: readonly InstanceSurvey[]): readonly Finding[] {
  switch (meant.by) {
    case 'id':
      return meant.ids
        .filter((id) => !found.some((one) => one.id === id))
        .map((id) =>
          createBlocker(
            'instance-not-found',
            `there is no instance ${id} in this region, or it is terminated.`,
          ),
        );
    case 'name':
      return meant.names.flatMap((name) => {
        const named = found.filter(({ tags }) => tagOf(tags, 'Name') === name);
        if (named.length === 0)
          return [createBlocker('instance-not-found', `no instance has the tag Name=${name}.`)];
        if (named.length === 1) return [];
        const ids = named.map(({ id }) => id).join(', ');
        return [
          createBlocker(
            'instance-ambiguous',
            `${ids} have the same name ${name}: select them by ID with --instances.`,
          ),
        ];
      });
    case 'tag':
      return found.length === 0
        ? [createBlocker('instance-not-found', `no instance has the tag ${meant.key}=${meant.value}.`)]
        : [];
  }
}

/** Refuses instances with different CPU architectures, because an upgrade gives all nodes the same image. */
function architectures(found: readonly InstanceSurvey[]): readonly Finding[] {
  const all = [...new Set(found.map(({ architecture }) => architecture))];
  return all.length < 2
    ? []
    : [
        {
          kind: 'refused',
          reason: 'nodes-differ',
          says: `the instances have the architectures ${all.join(' and ')}: no image fits them all.`,
        },
      ];
}

/** The Auto Scaling group that an instance belongs to. */
export function groupOf(tags: InstanceSurvey['tags']): string | undefined {
  return tagOf(tags, 'aws:autoscaling:groupName');
}

function judgeInstance(instance: InstanceSurvey): readonly Finding[] {
  const { id, state, tags, root, rootIsLocal, data, keyPair, instanceType = '' } = instance;
  const node = instanceLabel(instance);
  const refused: typeof createBlocker = (...finding) => ({ ...createBlocker(...finding), node });
  const ending = data.filter(({ endsWithInstance }) => endsWithInstance === 'yes');
  return [
    ...(state === 'running'
      ? []
      : [refused('instance-not-running', `the instance is ${state}.`, 'Start it, and wait for its member.')]),
    ...(rootIsLocal || root === undefined
      ? [refused('root-not-replaceable', 'its root device is not an EBS volume, and cannot be replaced.')]
      : []),
    // Bare metal instances do not support root volume replacement (EC2 User Guide, "Replace a root volume"). Mac instances are the
    // exception, but they run no systemd.
    ...(instanceType.includes('.metal')
      ? limitTo('upgrade', [
          refused(
            'root-not-replaceable',
            `EC2 does not replace the root volume of a bare metal instance (${instanceType}).`,
          ),
        ])
      : []),
    ...owners(instance).map((one) => ({ ...one, node })),
    ...(tagOf(tags, tagKeys.cluster) === undefined
      ? []
      : [
          refused(
            'created-by-moult',
            'Moult created it.',
            'It needs no adoption: use moult apply if moult.config.ts defines it, or else the upgrade command of its release.',
          ),
        ]),
    ...(keyPair === null
      ? [
          {
            kind: 'warning',
            node,
            strategies: ['upgrade'],
            says: 'the instance was launched without a key pair.',
            next: 'The new image, or user data, must authorize the same SSH key.',
          } as const,
        ]
      : []),
    ...ending.map(({ device, volume }): Finding => {
      const mapping = `[{"DeviceName":"${device}","Ebs":{"DeleteOnTermination":false}}]`;
      return {
        kind: 'warning',
        node,
        says: `${volume} is deleted with the instance.`,
        next: formatAwsCommand(
          findRegion(instance.zone),
          `ec2 modify-instance-attribute --instance-id ${id} --block-device-mappings ${shellWord(mapping)}`,
        ),
      };
    }),
  ];
}

/** Warns if an Auto Scaling group, a CloudFormation stack or an EC2 Fleet manages the instance, according to the tags that AWS sets. */
function owners({ tags }: InstanceSurvey): readonly Finding[] {
  const group = groupOf(tags);
  const stack = tagOf(tags, 'aws:cloudformation:stack-name');
  const fleet = tagOf(tags, 'aws:ec2:fleet-id');
  return [
    ...(group === undefined
      ? []
      : [
          {
            kind: 'warning',
            says: `the Auto Scaling group ${group} would replace the instance while it reboots; a run suspends that.`,
            next: 'Instances that the group launches later get its launch template’s image and an empty data directory. After an upgrade with --image, give the template the new image and a data volume, without an instance refresh.',
          } as const,
        ]),
    ...(stack === undefined
      ? []
      : [
          {
            kind: 'warning',
            strategies: ['upgrade'],
            says: `the CloudFormation stack ${stack} created the instance.`,
            next: 'Leave its ImageId in the template as it is: a change would replace the instance.',
          } as const,
        ]),
    ...(fleet === undefined
      ? []
      : [
          {
            kind: 'warning',
            says: `${fleet} launched the instance.`,
            next: 'A fleet of the type "maintain" replaces instances that fail their checks: make sure that it does not.',
          } as const,
        ]),
  ];
}

/** The name of a zone begins with that of its region, also for a Local Zone such as `us-west-2-lax-1a`. */
function findRegion(zone: string): string {
  return /^\D+\d+/.exec(zone)?.[0] ?? zone;
}
