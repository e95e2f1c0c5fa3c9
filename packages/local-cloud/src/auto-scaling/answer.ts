import type { Context } from '../context.js';
import { omit } from '../model/omit.js';
import { unsupported } from '../protocol/error.js';
import type { ParamNode } from '../protocol/query.js';
import { xmlText } from '../protocol/xml-text.js';
import { configurationActions } from './configuration-actions.js';
import { groupActions } from './group-actions.js';
import { hookActions } from './hook-actions.js';
import { instanceActions } from './instance-actions.js';

const actions = new Map(
  Object.entries({ ...groupActions, ...instanceActions, ...configurationActions, ...hookActions }),
);

/**
 * Handles an Auto Scaling request and returns the XML response. Nothing is forwarded to moto, because its groups would list instances that
 * do not exist.
 */
export async function answerAutoScaling(
  context: Context,
  query: ParamNode,
  requestId: string,
): Promise<string> {
  const name = typeof query['Action'] === 'string' ? query['Action'] : '';
  const action = actions.get(name);
  if (action === undefined) throw unsupported(`the action ${name.slice(0, 100)} of Auto Scaling`);
  const result = await action(context, omit(query, 'Action', 'Version'));
  const body = xmlText({ [`${name}Result`]: result, ResponseMetadata: { RequestId: requestId } });
  return `<${name}Response xmlns="http://autoscaling.amazonaws.com/doc/2011-01-01/">${body}</${name}Response>`;
}
