/** The runtime dependencies of `cassandra-all` 4.1.10 for Linux, in the versions that `cassandra-parent` pins, with their SHA-256. */
export const libraries4: Readonly<Record<string, string>> = {
  'ch.qos.logback:logback-classic:1.2.9': 'ad745cc243805800d1ebbf5b7deba03b37c95885e6bce71335a73f7d6d0f14ee',
  'ch.qos.logback:logback-core:1.2.9': '4a9ef7ed809b1fbc6992bf87d404087c247e7a9766e25bb84377b58ed5c9eb58',
  'com.addthis.metrics:reporter-config-base:3.0.3':
    '995bac87ddd893e23c0da5f312b47a91b5849c5ab29483e21983f9835cbab38f',
  'com.addthis.metrics:reporter-config3:3.0.3':
    'f223558adc596db0cd80de40e91e57f81afa119b9e15f4550a71e4f5e88efd24',
  'com.beust:jcommander:1.30': '8c65d42f55742925128d57079e7337f5c80c34e1f937191ad16daa33b59777a8',
  'com.boundary:high-scale-lib:1.0.6': 'e529306290e184905443f2b190853fb0e6ce158d15e8eadba7cc8b22af52a650',
  'com.carrotsearch:hppc:0.8.1': 'f540703478636d88f699f4666242e6fc9175a996c08ddceaf02106517b970406',
  'com.clearspring.analytics:stream:2.5.2':
    'dab345a648e0f215835501d2ac6bea1a6872f582c53b0dfd9fb6e8348f07be62',
  'com.fasterxml.jackson.core:jackson-annotations:2.19.2':
    'e516743a316dcf83c572ffc9cb6e8c5e8c134880c8c5155b02f7b34e9c5dc3cf',
  'com.fasterxml.jackson.core:jackson-core:2.19.2':
    'aa77eaf29293a868c47372194f7c5287d77d9370b04ea25d3fffc1e4904b5880',
  'com.fasterxml.jackson.core:jackson-databind:2.19.2':
    '0a1bd4e9b0d670e632d40ee8c625ad376233502f03c2f5889baea95d025b47a7',
  'com.fasterxml.jackson.datatype:jackson-datatype-jsr310:2.19.2':
    '9709f43e0fa5625633ee66db6c078fb1e8c7ca02092696ba95ea785dbf0fa6a1',
  'com.github.ben-manes.caffeine:caffeine:2.9.2':
    'ff0245864c6d38c2129981b5f0efc8146057fe4a55497c2345aeded46a2513b9',
  'com.github.jbellis:jamm:0.3.2': '81530f95c3e442013ded3b8bb91422dd2d713d0fa8c59b4717957fa099fc3029',
  'com.github.luben:zstd-jni:1.5.7-2': 'c5530c6fe99df04f9ac041e1b11fcb5772a7f4218c727d7273e0a6e5948b5d12',
  'com.github.rholder:snowball-stemmer:1.3.0.581.1':
    '07f871ee8ebc73709b8ec80f97d61a87254fd45c5f8d5884f55c340050d2df9e',
  'com.github.seancfoley:ipaddress:5.3.3': 'a8485113300d367306258a2663491fba8b1b746d00ca0df88d3943994cc0f7b9',
  'com.google.code.findbugs:jsr305:2.0.2': '1e7f53fa5b8b5c807e986ba335665da03f18d660802d8bf061823089d1bee468',
  'com.google.errorprone:error_prone_annotations:2.5.1':
    'ff80626baaf12a09342befd4e84cba9d50662f5fcd7f7a9b3490a6b7cf87e66c',
  'com.google.guava:guava:27.0-jre': '63b09db6861011e7fb2481be7790c7fd4b03f0bb884b3de2ecba8823ad19bf3f',
  'com.google.j2objc:j2objc-annotations:1.3':
    '21af30c92267bd6122c0e0b4d20cccb6641a37eaf956c6540ec471d584e64a7b',
  'com.googlecode.concurrent-trees:concurrent-trees:2.4.0':
    'd8dd983b207e86f580ba2105747cb271f8b90f24b89c7447493d9125a472dc5d',
  'com.googlecode.json-simple:json-simple:1.1':
    '2d9484f4c649f708f47f9a479465fc729770ee65617dca3011836602264f6439',
  'commons-cli:commons-cli:1.1': '7c0c4dc03175c3a64c5b112592b70302d88be9738888b8c04029ab29ea3a3641',
  'commons-codec:commons-codec:1.9': 'ad19d2601c3abf0b946b5c3a4113e226a8c1e3305e395b90013b78dd94a723ce',
  'io.airlift:airline:0.8': '7b63b4c001378b548e4b27c15989b65de363a8b9bee4bf11035c21bdc50cbedc',
  'io.dropwizard.metrics:metrics-core:3.1.5':
    '79d903d4ae850c9dee8d3939e5bd8d4172a91fda40b31b7e40a5d8c3e1fe4534',
  'io.dropwizard.metrics:metrics-jvm:3.1.5':
    '9e3eca426f5cf6187505406a94d3b0e380e323157409253f559c679e6db01704',
  'io.dropwizard.metrics:metrics-logback:3.1.5':
    '23ccb383abb982340c330dc85d6f8766f6157ab53499929a7abaf18277bef0ef',
  'io.netty:netty-all:4.1.58.Final': 'efcbe4eaf56c44eb1f1bac8ff41c97a33e9c3616c75841dc091f8d1137d342a7',
  'io.netty:netty-tcnative-boringssl-static:2.0.36.Final':
    '2c0d55797dbfcb3d8639eab4957b37a8d7982f32196f029b25a2ff0e326f118f',
  'javax.inject:javax.inject:1': '91c77044a50c481636c32d916fd89c9118a72195390452c81065080f957de7ff',
  'net.java.dev.jna:jna:5.9.0': 'eafcc780b445434d3c5ae7fa2fb6665de1a7560d537d2c408a8e80cd14d27161',
  'net.openhft:chronicle-bytes:2.20.111': 'c69e6c3e51c48a1fcfd016a79866527cfc6036b071062fcb7f106531f55d977c',
  'net.openhft:chronicle-core:2.20.126': '6b5dcd74653fad1fed2bf654afdfde0c2647ad4c2545887101b75085b41d6813',
  'net.openhft:chronicle-queue:5.20.123': 'c58179e107fccb4fa3e091b41a5a69708269d6f2605f096ba03dcfa456d1af1f',
  'net.openhft:chronicle-threads:2.20.111':
    'bba66e39df015c095fdd51a758735bda3132584f4fbab2f7c01ed11169733fbc',
  'net.openhft:chronicle-wire:2.20.117': 'db263f96f1c27811378f5c38f3adbbb9303db1b133c10b7c2abfe8ee48ea0d9e',
  'org.antlr:ST4:4.0.8': '58caabc40c9f74b0b5993fd868e0f64a50c0759094e6a251aaafad98edfc7a3b',
  'org.antlr:antlr-runtime:3.5.2': 'ce3fc8ecb10f39e9a3cddcbb2ce350d272d9cd3d0b1e18e6fe73c3b9389c8734',
  'org.apache.commons:commons-lang3:3.18.0':
    '4eeeae8d20c078abb64b015ec158add383ac581571cddc45c68f0c9ae0230720',
  'org.apache.commons:commons-math3:3.2': '6268a9a0ea3e769fc493a21446664c0ef668e48c93d126791f6f3f757978fee2',
  'org.caffinitas.ohc:ohc-core-j8:0.5.1': '76ec56f9ad849cd4cffa65a39fbc30b2f1ccf368a1dbeeadd311adfcc8cc00ca',
  'org.caffinitas.ohc:ohc-core:0.5.1': '7f2bc7f6d8ef6bbdb037eb52b670f6f0b6516161d04e92d843058293c1a706ce',
  'org.checkerframework:checker-qual:3.10.0':
    'a4dc882ca6aac496d33381e5e5eb0604c45483b004bc3eac9368f1bb17cb2512',
  'org.eclipse.jdt.core.compiler:ecj:4.6.1':
    '9cddda75f4a1b4469e73f44e7b61a3e897d0f657df4797f9106ffe88c4eeade0',
  'org.fusesource:sigar:1.6.4': 'de8725b3be2c25d44ba41a9450cd03842fac9466d92dc582cb37691eeea1f8db',
  'org.gridkit.jvmtool:mxdump:0.14': '77fa89f0b380c9140bb65cc582c823021583745f762433f5484d62f424666e7f',
  'org.gridkit.jvmtool:sjk-cli:0.14': '246634b132057f3f5aaf83258316125ea146ee6b5e70aceb194b35698f0bbf18',
  'org.gridkit.jvmtool:sjk-core:0.14': '4fb6a48c60aeff788fed19a8f326dd8c664eb9ab1c3a682ced6edc3b71b560f5',
  'org.gridkit.jvmtool:sjk-json:0.14': '3cbb1465eef91e8c3c7e7cc158ba0abe2afeb5d86d1dd4bf29911f963e2c9b7c',
  'org.gridkit.jvmtool:sjk-stacktrace:0.14':
    '9a35e0c3f9fed863fa689c430b5c2c5171e838b3b871aa577bcf646d741bddf9',
  'org.gridkit.lab:jvm-attach-api:1.5': 'a078c03414cb8c0d8f9ce8e2003319c868227231eb4c7bd7388e0ff06185935e',
  'org.hdrhistogram:HdrHistogram:2.1.12': '9b47fbae444feaac4b7e04f0ea294569e4bc282bc69d8c2ce2ac3f23577281e2',
  'org.jctools:jctools-core:3.1.0': 'e7302f154f63fc4c66962816e76acda969926a7569ca3b68a62f52bdca6b45dc',
  'org.lz4:lz4-java:1.8.0': 'd74a3334fb35195009b338a951f918203d6bbca3d1d359033dc33edd1cadc9ef',
  'org.mindrot:jbcrypt:0.4': 'e183f6f59404fc1e12073cfea4ace7ea103c900463cd21fb609a7c617ecdf624',
  'org.ow2.asm:asm:9.1': 'cda4de455fab48ff0bcb7c48b4639447d4de859a7afc30a094a986f0936beba2',
  'org.psjava:psjava:0.1.19': '965ac6a41e1010d4ad393c0398bc8dc922bbef97794821ced57e4b1ef7801e31',
  'org.slf4j:jcl-over-slf4j:1.7.25': '5e938457e79efcbfb3ab64bc29c43ec6c3b95fffcda3c155f4a86cc320c11e14',
  'org.slf4j:log4j-over-slf4j:1.7.25': 'c84c5ce4bbb661369ccd4c7b99682027598a0fb2e3d63a84259dbe5c0bf1f949',
  'org.slf4j:slf4j-api:1.7.25': '18c4a0095d5c1da6b817592e767bb23d29dd2f560ad74df75ff3961dbde25b79',
  'org.xerial.snappy:snappy-java:1.1.10.4':
    '55b30c94e5c4cc2d4b6976916098d0678a8a6cc7427fa8c875621bd94e731ac8',
  'org.yaml:snakeyaml:1.26': 'd87d607e500885356c03c1cae61e8c2e05d697df8787d5aba13484c2eb76a844',
};
