import type { Instance } from '../model/instance.js';

/** A participant on one side of a network partition. The operator is the host that runs the cloud. */
export type Party =
  | { readonly kind: 'instance'; readonly instanceId: string }
  | { readonly kind: 'zone'; readonly zone: string }
  | { readonly kind: 'operator' };

/** A network partition that blocks all traffic between two sides and none within a side. */
export interface NetworkPartition {
  readonly between: readonly Party[];
  /** `everybody-else` means every instance that is not on the first side, and the operator's host unless it is on the first side. */
  readonly and: readonly Party[] | 'everybody-else';
}

/** The instance fields that determine its side of a partition. */
type Placed = Pick<Instance, 'id' | 'placement'>;

/** Whether a network partition separates two instances. */
export function separates(cut: NetworkPartition, one: Placed, other: Placed): boolean {
  const across = (a: Placed, b: Placed) => isFirst(cut, a) && isSecond(cut, b);
  return across(one, other) || across(other, one);
}

/** Whether a network partition separates an instance from the operator's host. */
export function separatesOperator(cut: NetworkPartition, machine: Placed): boolean {
  const { between, and } = cut;
  const [first, second] = [
    hasOperator(between),
    and === 'everybody-else' ? !hasOperator(between) : hasOperator(and),
  ];
  return (isFirst(cut, machine) && second) || (isSecond(cut, machine) && first);
}

function isFirst({ between }: NetworkPartition, machine: Placed): boolean {
  return between.some((party) => isParty(party, machine));
}

function isSecond(cut: NetworkPartition, machine: Placed): boolean {
  if (cut.and === 'everybody-else') return !isFirst(cut, machine);
  return cut.and.some((party) => isParty(party, machine));
}

function isParty(party: Party, machine: Placed): boolean {
  switch (party.kind) {
    case 'instance':
      return party.instanceId === machine.id;
    case 'zone':
      return party.zone === machine.placement.zone;
    case 'operator':
      return false;
  }
}

function hasOperator(side: readonly Party[]): boolean {
  return side.some(({ kind }) => kind === 'operator');
}
