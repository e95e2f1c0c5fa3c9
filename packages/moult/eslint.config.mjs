import workspace from '../../eslint.config.mjs';

/** No dependency check, unlike other published packages: all imports are bundled, so the package declares no dependencies. */
export default workspace;
