export { http2Transport } from './http2-transport.js';
export { keepAliveTransport } from './keep-alive-transport.js';
export { MemberClients } from './member-clients.js';
export { MemberRequests, neverSent } from './member-requests.js';
export { overTls } from './over-tls.js';
export { untilAborted } from '../ask/until-aborted.js';
