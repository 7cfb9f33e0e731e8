import { defineRealSystemCrashTests } from '../../../dev/testing/products.ts';

defineRealSystemCrashTests(['etcd', 'memberlist', 'mongodb', 'pekko', 'zookeeper', 'kafka:broker']);
