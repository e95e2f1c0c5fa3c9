import { ec2OnlyParameters } from './ec2-parameters.js';
import { unsupported } from './error.js';
import { emptyNode, type ParamNode, type ParamTree } from './query.js';

/**
 * Parameters whose empty value is significant: tag and attribute values, list members, and `NoDevice`, which suppresses a device. An empty
 * `DryRun` is kept too, so that the call is refused rather than executed.
 */
const mayBeEmpty = /^(Value|DryRun|NoDevice|[0-9]+)$/;

/** The default values of unsupported parameters, other than `0` and `false`. Terraform's AWS provider sends some of them with every launch. */
const defaultValues: Readonly<Record<string, string>> = {
  'MaintenanceOptions.AutoRecovery': 'default',
  'CapacityReservationSpecification.CapacityReservationPreference': 'open',
  'PrivateDnsNameOptions.HostnameType': 'ip-name',
  'NetworkInterface.N.InterfaceType': 'interface',
};

/** Unsupported EC2 parameters for which `false` is not the default. That value asks for a change, so it is refused instead of dropped. */
const takesAway = new Set(['AssociatePublicIpAddress', 'EnaSupport.Value']);

/**
 * Removes empty optional parameters. EC2 treats them as absent, and clients rely on that: Packer sends `SubnetId=` and
 * `IamInstanceProfile.Name=`.
 */
export function withoutEmptyStrings(params: ParamNode): ParamNode {
  return filled(params, (name, value) => value !== '' || mayBeEmpty.test(name));
}

/**
 * Normalizes a request for a local action by dropping empty strings and unsupported parameters that have their default value
 * (`Ipv6AddressCount=0`). Any other unsupported parameter is refused, so that none is silently ignored.
 */
export function normalizeParams(action: string, params: ParamNode): ParamNode {
  const only = ec2OnlyParameters[action] ?? [];
  return filled(withoutEmptyStrings(params), (_name, value, path) => {
    const known = path.replaceAll(/(?<=\.)[0-9]+(?=\.|$)/g, 'N');
    if (!only.includes(known)) return true;
    if (isDefaultValue(known, value.toLowerCase())) return false;
    throw unsupported(`the parameter ${path} of ${action}`);
  });
}

function isDefaultValue(path: string, value: string): boolean {
  if (value === 'false') return !takesAway.has(path);
  return value === '' || value === '0' || defaultValues[path] === value;
}

type Keep = (name: string, value: string, path: string) => boolean;

/** Filters a parameter tree's leaves, and drops structures that become empty. */
function filled(node: ParamNode, keep: Keep, above = ''): ParamNode {
  const kept = emptyNode();
  for (const [name, value] of Object.entries(node)) {
    const left = typeof value === 'string' ? leaf(name, value) : branch(name, value);
    if (left !== undefined) kept[name] = left;
  }
  return kept;

  function leaf(name: string, value: string): ParamTree | undefined {
    return keep(name, value, above + name) ? value : undefined;
  }

  function branch(name: string, members: ParamNode): ParamTree | undefined {
    const left = filled(members, keep, `${above}${name}.`);
    return Object.keys(left).length === 0 ? undefined : left;
  }
}
