import { testRotation } from '../own-cluster/rotation-tests.js';

testRotation({ name: 'postgres', killAt: ['replication-password'], commit: 'eb48edb5' });
