import { takeBlock } from '@moult/laboratory';

/** Reserves a CIDR block for this suite's commands. A block that is merely free now could be taken by a concurrent suite. */
export async function takeOwnBlock(): Promise<void> {
  process.env['MOULT_CIDR'] = `10.${String(await takeBlock(64, 26))}.0.0/16`;
}
