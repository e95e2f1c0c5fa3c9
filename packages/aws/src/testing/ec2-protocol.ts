import { Readable } from 'node:stream';

/** Part of an EC2 response, keyed by its XML element names. */
export interface Row {
  readonly [name: string]: Value;
}
type Value = string | number | boolean | undefined | Row | readonly (Row | string)[];

/** An error that EC2 answers with. */
export class Refused extends Error {
  readonly code: string;
  constructor(code: string) {
    super(code);
    this.code = code;
  }
}

/** EC2's limit on the values in one filter. */
const filterValues = 200;

/** A successful HTTP response to an action. */
export function answerOf(action: string, row: Row): object {
  return reply(200, `<${action}Response>${xml({ requestId: '1', ...row })}</${action}Response>`);
}

/** An HTTP error response. */
export function refusalOf({ code }: Refused): object {
  const error = xml({ Code: code, Message: 'simulated' });
  return reply(400, `<Response><Errors><Error>${error}</Error></Errors></Response>`);
}

function reply(statusCode: number, body: string): object {
  const bytes = Buffer.from(`<?xml version="1.0" encoding="UTF-8"?>\n${body}`);
  const headers = { 'content-type': 'text/xml;charset=UTF-8', 'content-length': String(bytes.length) };
  return { statusCode, headers, body: Readable.from([bytes]) };
}

function xml(row: Row): string {
  let text = '';
  for (const [name, value] of Object.entries(row))
    if (value !== undefined) text += `<${name}>${inner(value)}</${name}>`;
  return text;
}

function inner(value: Exclude<Value, undefined>): string {
  if (typeof value !== 'object') return String(value);
  if (!Array.isArray(value)) return xml(value as Row);
  return value
    .map((one: Row | string) => `<item>${typeof one === 'string' ? one : xml(one)}</item>`)
    .join('');
}

/** The values of a list, such as `InstanceId.1`. */
export function listIn(params: URLSearchParams, name: string): readonly string[] {
  const values: string[] = [];
  for (let at = 1; ; at += 1) {
    const value = params.get(`${name}.${at}`);
    if (value === null) return values;
    values.push(value);
  }
}

/** A request's filters, by name. */
export function filtersIn(params: URLSearchParams): ReadonlyMap<string, ReadonlySet<string>> {
  const filters = new Map<string, Set<string>>();
  const names = new Map<string, string>();
  for (const [key, value] of params) {
    const [field = '', at = '', part] = key.split('.');
    if (field !== 'Filter') continue;
    if (part === 'Name') names.set(at, value);
    else filters.set(at, (filters.get(at) ?? new Set()).add(value));
  }
  for (const values of filters.values())
    if (values.size > filterValues) throw new Refused('FilterLimitExceeded');
  return new Map([...filters].map(([at, values]) => [names.get(at) ?? '', values]));
}

/** The tags in a request's first tag specification. */
export function tagsIn(params: URLSearchParams): ReadonlyMap<string, string> {
  const tags = new Map<string, string>();
  for (let at = 1; ; at += 1) {
    const key = params.get(`TagSpecification.1.Tag.${at}.Key`);
    if (key === null) return tags;
    tags.set(key, params.get(`TagSpecification.1.Tag.${at}.Value`) ?? '');
  }
}
