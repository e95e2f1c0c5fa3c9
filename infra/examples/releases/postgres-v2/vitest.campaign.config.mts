import { campaigns } from '../../../../vitest.shared.mjs';

export default campaigns(import.meta.dirname);
