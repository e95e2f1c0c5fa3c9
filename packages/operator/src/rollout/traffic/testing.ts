export { FakeClock } from './fake-clock.js';
export { FakeStore } from './fake-store.js';
