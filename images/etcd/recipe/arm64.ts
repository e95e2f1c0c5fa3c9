import type { Arm64Packages } from '@moult/guest-files/internal/cluster';

/** The arm64 builds of the Debian packages. */
export const arm64: Arm64Packages = {
  'etcd-client 3.4.23-4+b4': '3f1bcd6d47e2c9eaa274c5bb2f7b2ebc090226dc10dde00e13e32d0b03d137d7',
  'etcd-client 3.5.16-4': '56c3527045c4ddd0aca5a572897b9a72e43a015cb09a01c79acc08eda17904ca',
  'etcd-client 3.5.30-2': '65cfed5f190e8f99239a0e9911b1b1fa9aca484e80856b8afb3310f2ca619733',
  'etcd-server 3.4.23-4+b4': '821e59be145fa42bd72b3e003d275640947c3d824b4c06b1ed2a01a631d555a1',
  'etcd-server 3.5.16-4': '5e21469a4f59f1cb2ed7af9c6eb9dda7d9734809c011cfa8a39b34f82a161a32',
  'etcd-server 3.5.30-2': 'c9f0208925c51d44ba026367930c67a1fd2bef12d162e8b99d249f42242f7100',
};
