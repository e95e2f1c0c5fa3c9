import { ec2OnlyParameters } from './ec2-parameters.js';
import { unsupported } from './error.js';
import { emptyNode, type ParamNode, type ParamTree } from './query.js';

/**
 * Texts that are data: an empty tag or attribute is one, and so is an empty member of a list. A dry run is no text, and whoever
 * names one without saying whether must not find the call carried out. An empty `NoDevice` is how a device is suppressed.
 */
const mayBeEmpty = /^(Value|DryRun|NoDevice|[0-9]+)$/;

/** Beyond `0` and `false`, what asks for what is so anyway. Terraform's AWS provider says some of it in every launch. */
const saidAnyway: Readonly<Record<string, string>> = {
  'MaintenanceOptions.AutoRecovery': 'default',
  'CapacityReservationSpecification.CapacityReservationPreference': 'open',
  'PrivateDnsNameOptions.HostnameType': 'ip-name',
  'NetworkInterface.N.InterfaceType': 'interface',
};

/** What takes something away when it is false. */
const takesAway = new Set(['AssociatePublicIpAddress', 'EnaSupport.Value']);

/**
 * The parameters without optional texts that were given empty. EC2 takes them as not given, and clients count on it: Packer
 * sends `SubnetId=` and `IamInstanceProfile.Name=`.
 */
export function withoutEmptyTexts(params: ParamNode): ParamNode {
  return filled(params, (name, value) => value !== '' || mayBeEmpty.test(name));
}

/**
 * What a request asks of an action of ours: without empty texts, and without what asks for nothing of what EC2 has and this cloud
 * does not (`Ipv6AddressCount=0`). Anything else of that kind is refused, at whatever depth, so that nobody believes it took effect.
 */
export function whatIsAsked(action: string, params: ParamNode): ParamNode {
  const only = ec2OnlyParameters[action] ?? [];
  return filled(withoutEmptyTexts(params), (_name, value, path) => {
    const known = path.replaceAll(/(?<=\.)[0-9]+(?=\.|$)/g, 'N');
    if (!only.includes(known)) return true;
    if (asksForNothing(known, value.toLowerCase())) return false;
    throw unsupported(`the parameter ${path} of ${action}`);
  });
}

function asksForNothing(path: string, value: string): boolean {
  if (value === 'false') return !takesAway.has(path);
  return value === '' || value === '0' || saidAnyway[path] === value;
}

type Keep = (name: string, value: string, path: string) => boolean;

/** The leaves that are kept, and no structure that lost all of its leaves. */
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
