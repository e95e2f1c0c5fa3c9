import type { ClusterSite } from '../ec2/cluster.js';
import { AwsObserver } from '../observe/aws-observer.js';
import { noInstance, testSite } from './answers.js';
import { fakeSshPool, type GuestScripted } from './fake-ssh-pool.js';
import { scriptedParts } from './parts.js';
import type { Scripted } from './scripted-ec2.js';

const noVolume = '<volumeSet/>';
const noSnapshot = '<snapshotSet/>';

type ScriptedObserver = ReturnType<typeof scriptedParts> & {
  readonly sshPool: ReturnType<typeof fakeSshPool>;
  readonly observer: AwsObserver;
};

/** Creates an observer of scripted EC2 responses and guests. Without a script, EC2 has no resources. */
export function createObserver(
  script: Readonly<Record<string, readonly Scripted[]>>,
  guests: Readonly<Record<string, GuestScripted>> = {},
  now: () => number = () => 42,
  site: ClusterSite = testSite,
): ScriptedObserver {
  const none = {
    DescribeInstances: [noInstance],
    DescribeVolumes: [noVolume],
    DescribeSnapshots: [noSnapshot],
  };
  const scripted = scriptedParts({ ...none, ...script });
  const sshPool = fakeSshPool(guests);
  const observer = new AwsObserver({ ...scripted.parts, site, doors: sshPool, service: 'consul', now });
  return { ...scripted, sshPool, observer };
}
