import { publishedPackage, pureExcept } from '../../eslint.config.mjs';

/** Everything except the CLI is pure, so the same history always gives the same verdict. */
export default [...(await publishedPackage()), pureExcept('src/main.ts', 'src/cli/**', 'src/bench/**')];
