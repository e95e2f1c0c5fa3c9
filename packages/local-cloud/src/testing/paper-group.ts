import { answerAutoScaling } from '../auto-scaling/answer.js';
import { baseImageId } from '../base-image.js';
import type { ParsedXml } from '../context.js';
import type { Store } from '../model/store.js';
import { parseQuery } from '../protocol/query.js';
import { paperCloud, type PaperCloud } from './paper-cloud.js';

/** The query parameter that names the fixture's group. */
export const named = 'AutoScalingGroupName=kv';

/** The query parameters that name the fixture's template and subnet. */
export const template = 'LaunchTemplate.LaunchTemplateName=node&VPCZoneIdentifier=subnet-00000001';

/** The query that suspends or resumes one process of the fixture's group. */
export const only = (process: string): string => `${named}&ScalingProcesses.member.1=${process}`;

/** A cloud with an Auto Scaling group, and the ids of the group's first two instances. */
export interface GroupCloud extends PaperCloud {
  readonly store: Store;
  readonly first: string;
  readonly second: string;
  /** Calls an Auto Scaling action and returns the XML response. */
  readonly scaling: (action: string, params?: string) => Promise<string>;
  /** Advances the clock so that the group can react, and returns the instances that EC2 has not terminated. */
  readonly later: (ms?: number) => Promise<string[]>;
  /** The lifecycle states of the group's instances, oldest instance first. */
  readonly states: () => string[];
}

/** Creates a cloud with an Auto Scaling group of two in-service instances, from version 7 of a template with the given data. */
export async function cloudWithGroup(query = '', data: ParsedXml = {}): Promise<GroupCloud> {
  const launchTemplateData = { imageId: baseImageId, instanceType: 't3.small', ...data };
  const cloud = await paperCloud(
    { staleReads: 'off' },
    {
      DescribeLaunchTemplates: () => ({
        launchTemplates: { item: [{ launchTemplateId: 'lt-00000001', launchTemplateName: 'node' }] },
      }),
      DescribeLaunchTemplateVersions: () => ({
        launchTemplateVersionSet: { item: [{ versionNumber: '7', launchTemplateData }] },
      }),
    },
  );
  const { store } = cloud.context;
  const scaling = (action: string, params = named) =>
    answerAutoScaling(cloud.context, parseQuery(`Action=${action}&${params}`), 'request');
  const later = async (ms = 3_000) => {
    await cloud.clock.advance(ms);
    return store.instances.all().flatMap(({ id, state }) => (state === 'terminated' ? [] : [id]));
  };
  const states = () =>
    [...(store.scalingGroups.get('kv')?.instances.values() ?? [])].map(({ lifecycle }) => lifecycle);
  await scaling(
    'CreateAutoScalingGroup',
    `${named}&${template}&MinSize=0&MaxSize=3&DesiredCapacity=2&${query}`,
  );
  const [first = '', second = ''] = await later();
  return { ...cloud, store, scaling, later, states, first, second };
}
