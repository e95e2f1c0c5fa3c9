import type { Filter } from '@aws-sdk/client-ec2';

/** EC2's limit on the values in one filter (API reference, "DescribeInstances"). */
export const filterValues = 200;

/**
 * Describes resources by id through a filter, so that one that is not visible yet causes no error. An empty list makes no call, because an
 * empty filter would match everything. Long lists are split into parallel calls of {@link filterValues} ids.
 */
export async function describeByIds<Found>(
  name: string,
  ids: readonly string[],
  ask: (filters: Filter[]) => Promise<readonly Found[]>,
): Promise<readonly Found[]> {
  const questions: Promise<readonly Found[]>[] = [];
  for (let from = 0; from < ids.length; from += filterValues)
    questions.push(ask([{ Name: name, Values: ids.slice(from, from + filterValues) }]));
  return (await Promise.all(questions)).flat();
}
