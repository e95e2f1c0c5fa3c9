import { describe } from 'vitest';
import { testRotation } from './rotation-tests.js';

describe.each([
  { title: 'mongodb', name: 'mongodb', killAt: ['password-moult', 'password-admin'] },
  {
    title: 'archiving postgres',
    name: 'postgres',
    killAt: ['superuser-password', 'replication-password'],
    archives: true,
  },
  { title: 'cassandra', name: 'cassandra', killAt: ['password-admin'] },
])('$title', testRotation);
