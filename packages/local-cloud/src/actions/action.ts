import { z } from 'zod';
import type { Call, Context } from '../context.js';
import type { XmlNode } from '../protocol/answer.js';
import { ApiError } from '../protocol/error.js';
import { flag, parseParams } from '../protocol/params.js';

/** An EC2 action that the local cloud implements itself instead of forwarding it to moto, the AWS mock server behind it. */
export interface Action {
  readonly name: string;
  /** The schema of the supported parameters. EC2's other parameters are listed in `ec2OnlyParameters`. */
  readonly takes: z.ZodType;
  run(context: Context, call: Call): Promise<XmlNode>;
}

interface Definition<S extends z.ZodRawShape> {
  readonly name: string;
  readonly params: S;
  run(context: Context, params: z.output<z.ZodObject<S>>, call: Call): Promise<XmlNode> | XmlNode;
  /** Validates the request before DryRun is handled, and throws the errors that the real call would throw. */
  check?(context: Context, params: z.output<z.ZodObject<S>>): void;
}

/** Defines an action from its parameter schema and handler. A call is parsed, validated, checked for DryRun and then executed. */
export function defineAction<S extends z.ZodRawShape>(definition: Definition<S>): Action {
  const schema = z.strictObject({ ...definition.params, DryRun: flag });
  return {
    name: definition.name,
    takes: schema,
    async run(context, call) {
      const params = parseParams(schema, call.params) as z.output<z.ZodObject<S>>;
      definition.check?.(context, params);
      if ((params as { DryRun?: boolean }).DryRun === true) {
        throw new ApiError('DryRunOperation', 'Request would have succeeded, but DryRun flag is set.', 412);
      }
      return definition.run(context, params, call);
    },
  };
}

/** The response of actions that only report success. */
export const done: XmlNode = { return: true };
