import { Leftovers } from '@moult/member-fixture';

/** Names and cleans up the containers and volumes of this fixture. */
export const leftovers: Leftovers = new Leftovers('postgres-probe-fixture');
