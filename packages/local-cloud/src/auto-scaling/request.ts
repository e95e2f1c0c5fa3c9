import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { Context } from '../context.js';
import { partitionOf } from '../model/partition.js';
import type { LaunchConfiguration, ScalingGroup } from '../model/scaling-group.js';
import type { XmlNode } from '../protocol/answer.js';
import { ApiError, unsupported } from '../protocol/error.js';
import { parseParams, requiredList } from '../protocol/params.js';
import type { ParamNode } from '../protocol/query.js';

/** The handler of an Auto Scaling action. It returns the content of the response's `Result` element, if there is one. */
export type ScalingAction = (context: Context, params: ParamNode) => Promise<XmlNode | undefined>;

/** Creates an action that refuses every parameter it does not implement. */
export function scalingAction<S extends z.ZodRawShape>(
  shape: S,
  run: (
    context: Context,
    params: z.output<z.ZodObject<S>>,
  ) => Promise<XmlNode | undefined> | XmlNode | undefined,
): ScalingAction {
  const schema = z.strictObject(shape);
  return async (context, params) => {
    const unknown = Object.keys(params).find((name) => !Object.hasOwn(shape, name));
    if (unknown !== undefined) throw unsupported(`the parameter ${unknown} of Auto Scaling`);
    return run(context, parse(schema, params));
  };
}

function parse<T>(schema: z.ZodType<T>, params: ParamNode): T {
  try {
    return parseParams(schema, params);
  } catch (cause) {
    throw cause instanceof ApiError ? invalid(cause.message) : cause;
  }
}

/** The schema of a Query protocol list: `Name.member.1`, or `Name=` if it is empty. An omitted list is parsed as empty. */
export function memberList<T extends z.ZodType>(item: T, max = 1000): z.ZodType<z.output<T>[]> {
  const filled = z.strictObject({ member: requiredList(item, max) }).optional();
  return z
    .preprocess((value) => (value === '' ? undefined : value), filled)
    .optional()
    .transform((list) => list?.member ?? []);
}

/** Creates a `ValidationError`, which Auto Scaling returns for nearly every invalid request. */
export function invalid(message: string): ApiError {
  return new ApiError('ValidationError', message);
}

/**
 * Finds an Auto Scaling group by name.
 * @throws {ApiError} if there is no such group.
 */
export function findGroup({ store }: Context, name: string): ScalingGroup {
  const group = store.scalingGroups.get(name);
  if (group === undefined) throw invalid(`AutoScalingGroup name not found - ${name}`);
  return group;
}

/**
 * Finds a launch configuration by name.
 * @throws {ApiError} if there is no such configuration.
 */
export function findConfiguration({ store }: Context, name: string): LaunchConfiguration {
  const configuration = store.launchConfigurations.get(name);
  if (configuration === undefined) throw invalid(`Launch configuration name not found - ${name}`);
  return configuration;
}

/** Returns the items that a request names, or all of them if it names none. */
export function orAll<T>(named: readonly T[], all: readonly T[]): readonly T[] {
  return named.length === 0 ? all : named;
}

/** Creates the ARN of a new group or launch configuration. */
export function createArn(
  { region, accountId }: Context,
  type: 'autoScalingGroup' | 'launchConfiguration',
  name: string,
): string {
  const scope = `arn:${partitionOf(region).partition}:autoscaling:${region}:${accountId}`;
  return `${scope}:${type}:${randomUUID()}:${type}Name/${name}`;
}
