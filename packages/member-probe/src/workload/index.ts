export { oneConnection } from './http2-transport.js';
export { type KeptTransport, keptTransport } from './keep-alive-transport.js';
export { MemberClients } from './member-clients.js';
export { MemberAsked, neverSent } from './member-requests.js';
export { overTls } from './over-tls.js';
export { untilAborted } from './until-aborted.js';
