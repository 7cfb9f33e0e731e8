import { defineRealSystemCrashTests } from '../../../dev/testing/products.ts';

defineRealSystemCrashTests(['memberlist', 'mongodb', 'pekko', 'zookeeper', 'kafka:broker']);
