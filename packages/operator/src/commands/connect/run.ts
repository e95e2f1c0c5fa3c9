import { connectAdopted } from '../../adopted/connect-adopted.js';
import { connect } from '../../provisioned/commands/connect.js';
import type { ConnectRequest } from '../../tunnel/with-tunnel.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Opens a tunnel, and returns the exit code of the request's program. */
export function runProvisioned(
  { session, variables }: OpenProvisioned,
  request: CommandRequest,
): Promise<number> {
  return connect(session, { ...request, page: choosePage(request), environment: variables });
}

/** Opens a tunnel, and returns the exit code of the request's program. */
export function runAdopted({ account, cluster }: OpenAdopted, request: CommandRequest): Promise<number> {
  return connectAdopted(account, cluster, {
    ...request,
    page: choosePage(request),
    environment: account.environment,
  });
}

function choosePage({ ui }: CommandRequest): ConnectRequest['page'] {
  return ui === true ? 'shown' : 'left';
}
