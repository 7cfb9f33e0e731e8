import { drawNightlySample } from '../../../dev/testing/nightly-sample.ts';
import { defineRealSystemCrashTests } from '../../../dev/testing/products.ts';

defineRealSystemCrashTests(
  drawNightlySample('products', ['etcd', 'memberlist', 'mongodb', 'pekko', 'zookeeper', 'kafka:broker']),
);
