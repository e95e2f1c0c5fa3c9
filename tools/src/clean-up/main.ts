// Removes what killed local clouds left on this host. Their networks would occupy the fixed address blocks of machine tests.
import { cleanup } from '@moult/local-cloud/internal';

await cleanup();
