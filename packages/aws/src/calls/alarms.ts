import type { CloudWatchClient, MetricAlarm } from '@aws-sdk/client-cloudwatch';
import { type ClientOptions, clientSettings } from './clients.js';

/** The state of a CloudWatch alarm. */
export interface AlarmState {
  readonly name: string;
  /** Any state other than `OK` and `ALARM` counts as `no-data`. */
  readonly state: 'ok' | 'firing' | 'no-data';
  /** CloudWatch's explanation of the state. */
  readonly reason: string;
  /** The period times the number of evaluation periods, in milliseconds. Null if the alarm has none, like a composite one. */
  readonly evaluationMs: number | null;
}

/**
 * Returns a function that reads up to 100 metric or composite alarms by name. Those that do not exist are absent. Composite alarms need the permission
 * `cloudwatch:DescribeAlarms` on `*`: https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_DescribeAlarms.html
 */
export function alarmReader(
  options: ClientOptions,
): (names: readonly string[], signal: AbortSignal) => Promise<readonly AlarmState[]> {
  // All reads share one CloudWatch client, so that the credentials are resolved only once.
  let client: CloudWatchClient | undefined;
  return async (names, abortSignal) => {
    // Return early, because CloudWatch would treat an empty list of names as every alarm in the account.
    if (names.length === 0) return [];
    // The CloudWatch SDK is loaded on demand, because most commands read no alarm.
    const sdk = await import('@aws-sdk/client-cloudwatch');
    client ??= new sdk.CloudWatchClient({ ...clientSettings(options), maxAttempts: 5 });
    const pages = sdk.paginateDescribeAlarms(
      { client },
      { AlarmNames: [...names], AlarmTypes: ['MetricAlarm', 'CompositeAlarm'] },
      { abortSignal },
    );
    const alarms: AlarmState[] = [];
    for await (const { MetricAlarms = [], CompositeAlarms = [] } of pages)
      alarms.push(...[...MetricAlarms, ...CompositeAlarms].map(stateOf));
    return alarms;
  };
}

function stateOf(alarm: MetricAlarm): AlarmState {
  const {
    AlarmName = '',
    StateValue,
    StateReason = '',
    Period = 0,
    EvaluationPeriods = 1,
    Metrics = [],
  } = alarm;
  // An alarm on a metric math expression has its periods in its queries.
  const seconds = Math.max(Period, ...Metrics.map((one) => one.Period ?? one.MetricStat?.Period ?? 0));
  return {
    name: AlarmName,
    state: StateValue === 'OK' ? 'ok' : StateValue === 'ALARM' ? 'firing' : 'no-data',
    reason: StateReason,
    evaluationMs: seconds === 0 ? null : seconds * EvaluationPeriods * 1_000,
  };
}
