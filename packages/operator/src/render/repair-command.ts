import type { NextRepair } from '@moult/rolling-upgrade';
import type { CommandHints } from './command-hints.js';

/** The command for the next repair. Pure. */
export function repairCommand(next: NextRepair, hints: CommandHints, region: string): string {
  switch (next.kind) {
    case 'replace':
      return hints.other('replace', next.nodes.join(' '));
    case 'stop':
      return `aws ec2 stop-instances --region ${region} --instance-ids ${next.instances.join(' ')}`;
    case 'restore':
      return hints.other('restore');
  }
}
