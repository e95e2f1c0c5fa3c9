import { filterParams, matcher, type FilterTable } from '../model/filter.js';
import { stateCodes, type Instance } from '../model/instance.js';
import { page, pageParams } from '../model/page.js';
import { items, type XmlNode } from '../protocol/answer.js';
import { flag, ids, list } from '../protocol/params.js';
import { stateXml } from '../views/instance.js';
import { defineAction, type Action } from './action.js';
import { visibleInstances } from './describe-instances.js';

const filters: FilterTable<Instance> = {
  'availability-zone': (i) => i.placement.zone,
  'instance-state-code': (i) => String(stateCodes[i.state]),
  'instance-state-name': (i) => i.state,
  'instance-status.status': (i) => (isImpaired(i) ? 'impaired' : checkStatus(i)),
  'instance-status.reachability': (i) => (isImpaired(i) ? 'failed' : i.state === 'running' ? 'passed' : []),
  'system-status.status': checkStatus,
  'system-status.reachability': (i) => (i.state === 'running' ? 'passed' : []),
};

/**
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeInstanceStatus.html
 * Lists only running instances unless IncludeAllInstances is set.
 */
export const describeInstanceStatus: Action = defineAction({
  name: 'DescribeInstanceStatus',
  params: {
    InstanceId: list(ids.instance),
    IncludeAllInstances: flag,
    IncludeManagedResources: flag,
    Filter: filterParams,
    ...pageParams,
  },
  run(context, params) {
    const matches = matcher(filters, params.Filter);
    const shown = visibleInstances(context, params.InstanceId).filter(
      (i) => (params.IncludeAllInstances === true || i.state === 'running') && matches(i),
    );
    const { members, nextToken } = page(shown, params);
    return { instanceStatusSet: items(members.map(statusXml)), nextToken };
  },
});

/**
 * An instance whose operating system failed to boot fails its instance status check but passes the system status check:
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/monitoring-system-instance-status-check.html
 */
function isImpaired({ state, systemDown }: Instance): boolean {
  return state === 'running' && systemDown === true;
}

/** Both status checks pass once the instance is running, which here means that its init system has started. */
function checkStatus(instance: Instance): 'ok' | 'not-applicable' {
  return instance.state === 'running' ? 'ok' : 'not-applicable';
}

function statusXml(instance: Instance): XmlNode {
  const status = checkStatus(instance);
  const details = status === 'ok' ? items([{ name: 'reachability', status: 'passed' }]) : {};
  return {
    instanceId: instance.id,
    availabilityZone: instance.placement.zone,
    instanceState: stateXml(instance.state),
    instanceStatus: isImpaired(instance)
      ? { status: 'impaired', details: items([{ name: 'reachability', status: 'failed' }]) }
      : { status, details },
    systemStatus: { status, details },
  };
}
