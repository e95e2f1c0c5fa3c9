import { Readable } from 'node:stream';
import type { CloudAccess } from '../account/cloud-access.js';

/** An Auto Scaling group in memory that answers the real SDK client. */
export class MemoryScalingGroup {
  readonly suspended: Set<string> = new Set();
  readonly instances: { id: string; lifecycle: string; health: string }[];
  readonly cloud: CloudAccess;
  healthCheckType = 'EC2';
  graceSeconds = 0;
  desired = 3;
  /** The status of the group's latest instance refresh; `denied` makes the API call fail with AccessDenied. */
  refresh = 'Successful';
  isDeleted = false;
  readonly #name: string;

  constructor(name: string, instances: readonly string[]) {
    this.#name = name;
    this.instances = instances.map((id) => ({ id, lifecycle: 'InService', health: 'Healthy' }));
    const handle = ({ body }: { readonly body: string }) =>
      Promise.resolve({ response: this.#respond(new URLSearchParams(body)) });
    const credentials = { accessKeyId: 'x', secretAccessKey: 'x' };
    const client = { region: 'us-east-1', credentials, requestHandler: { handle } };
    this.cloud = { kind: 'aws', client, env: {}, backend: [] };
  }

  #respond(query: URLSearchParams): object {
    const action = query.get('Action') ?? '';
    if (action === 'DescribeAutoScalingGroups')
      return result(action, `<AutoScalingGroups>${this.isDeleted ? '' : this.#xml()}</AutoScalingGroups>`);
    if (this.isDeleted) return refusal('ValidationError');
    if (action === 'DescribeInstanceRefreshes')
      return this.refresh === 'denied'
        ? refusal('AccessDenied')
        : result(action, `<InstanceRefreshes>${member({ Status: this.refresh })}</InstanceRefreshes>`);
    for (const [key, process] of query) {
      if (!key.startsWith('ScalingProcesses.member.')) continue;
      if (action === 'SuspendProcesses') this.suspended.add(process);
      else this.suspended.delete(process);
    }
    return result(action, '');
  }

  #xml(): string {
    const instances = this.instances.map(({ id, lifecycle, health }) =>
      member({ InstanceId: id, LifecycleState: lifecycle, HealthStatus: health }),
    );
    return member({
      AutoScalingGroupName: this.#name,
      DesiredCapacity: String(this.desired),
      HealthCheckType: this.healthCheckType,
      HealthCheckGracePeriod: String(this.graceSeconds),
      SuspendedProcesses: [...this.suspended].map((ProcessName) => member({ ProcessName })).join(''),
      Instances: instances.join(''),
    });
  }
}

function member(fields: Readonly<Record<string, string>>): string {
  const elements = Object.entries(fields).map(([name, value]) => `<${name}>${value}</${name}>`);
  return `<member>${elements.join('')}</member>`;
}

function result(action: string, xml: string): object {
  return response(200, `<${action}Response><${action}Result>${xml}</${action}Result></${action}Response>`);
}

function refusal(code: string): object {
  return response(400, `<ErrorResponse><Error><Code>${code}</Code></Error></ErrorResponse>`);
}

function response(statusCode: number, xml: string): object {
  return { statusCode, headers: {}, body: Readable.from([Buffer.from(xml)]) };
}
