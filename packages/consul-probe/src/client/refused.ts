import { HttpRefused } from '@moult/member-probe';

/** The agent answered, and the answer is no. */
export class ConsulRefused extends HttpRefused {
  override readonly name = 'ConsulRefused';
}
