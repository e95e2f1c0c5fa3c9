export { type FixtureImage, ensureFixtureImage } from './image.js';
export { fetchPackages, type PinnedPackage } from './packages.js';
export { Leftovers, removeVolume } from './leftovers.js';
export { MemberContainer } from './member-container.js';
export { removeMembers, startMembers } from './member-group.js';
export { freeNetwork } from './free-network.js';
export { pollUntil } from './until.js';
export { type Ended, RunningCommand, runToEnd } from './running-command.js';
export { FaultyRoutes } from './faulty-routes.js';
